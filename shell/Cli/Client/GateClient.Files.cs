using Hyperscale.Det.Nodes.Client;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.Terminal;
using Hyperscale.Det.Shell.Node.Json;

namespace Hyperscale.Det.Shell.Cli.Client;

/// <content>Files that travel with jobs.</content>
internal sealed partial class GateClient
{
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(15);

    /// <summary>Sends the files that the cluster does not have.</summary>
    /// <exception cref="CliException">A file has changed since the job was read, or no gate takes
    /// it.</exception>
    public async Task SendFilesAsync(IReadOnlyList<LocalFile> files, CancellationToken cancellation)
    {
        var sent = new List<string>();
        using var renewals = new PeriodicTimer(RenewalInterval);
        var due = renewals.WaitForNextTickAsync(CancellationToken.None).AsTask();
        foreach (var file in files.DistinctBy(file => file.Description.Sha256))
        {
            var url = $"v1/files/{file.Description.Sha256}";
            var sending = SendAsync(url, file, cancellation);
            // A gate deletes a file that nobody has asked for within a minute, and the next one may be large.
            while (await Task.WhenAny(sending, due) != sending)
            {
                foreach (var earlier in sent) await HasAsync(earlier, cancellation);
                due = renewals.WaitForNextTickAsync(CancellationToken.None).AsTask();
            }

            await sending;
            sent.Add(url);
        }
    }

    private async Task SendAsync(string url, LocalFile file, CancellationToken cancellation)
    {
        if (await HasAsync(url, cancellation)) return;
        var bytes = file.Made ?? await ReadAsync(file.Path, cancellation);
        await AskAsync(
            () => new HttpRequestMessage(HttpMethod.Put, url) { Content = new ReadOnlyMemoryContent(bytes) },
            ApiJson.Compact.FileJson, cancellation);
    }

    // Whatever else a gate says shows when the file is sent.
    private async Task<bool> HasAsync(string url, CancellationToken cancellation)
    {
        using var response = (await TryAsync(
            _gates[_current], new HttpRequestMessage(HttpMethod.Head, url), TryLimits.OfCommands.AnswerWithin,
            HttpCompletionOption.ResponseContentRead, cancellation)).Response;
        return response is not null;
    }

    private static async Task<byte[]> ReadAsync(string path, CancellationToken cancellation)
    {
        try
        {
            return await File.ReadAllBytesAsync(path, cancellation);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Usage, $"{path}: cannot be read: {e.Message}");
        }
    }
}
