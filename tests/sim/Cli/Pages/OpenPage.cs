using Hyperscale.Det.Sim.Cli;
using Hyperscale.Det.Sim.Cluster.Plans;
using PuppeteerSharp;
using Browser = Hyperscale.Det.Tests.Shell.Node.Pages.Browser;

namespace Hyperscale.Det.Tests.Sim.Cli.Pages;

/// <summary>One browser for the tests of pages. It shows what a command has written.</summary>
public sealed class OpenPage : IAsyncDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;
    private Browser? _browser;
    private int _files;

    public IPage Page => _browser!.Page;

    public IEnumerable<string> Errors => _browser?.Errors ?? [];

    public long Bytes { get; private set; }

    public string Saved(Plan plan)
    {
        var path = Path.Combine(_directory, $"{++_files}.json");
        File.WriteAllText(path, PlanFile.Write(plan));
        return path;
    }

    /// <summary>Returns the exit code.</summary>
    public Task<int> ReplayAsync(params string[] arguments) => OpenAsync(["replay", .. arguments]);

    /// <summary>Lets Coyote find the planted bugs of a suite, and shows the schedule of one.</summary>
    public Task<int> ReplayScheduleAsync(string suite, string bug)
    {
        string[] search = ["explore", "--coyote", "--planted", "--suite", suite, "--schedules", _directory];
        if (!File.Exists(Path.Combine(_directory, $"{bug}.schedule"))) SimCommands.Invoke(search, null);
        return OpenAsync(["explore", "--coyote", "--replay", Path.Combine(_directory, $"{bug}.schedule")]);
    }

    public Task<T> ValueAsync<T>(string script) => Page.EvaluateExpressionAsync<T>(script);

    public Task<string> TextAsync(string selector) => _browser!.TextAsync(selector);

    public async Task PressAsync(params string[] keys)
    {
        foreach (var key in keys) await Page.Keyboard.PressAsync(key);
        await Page.EvaluateExpressionAsync("new Promise(requestAnimationFrame)");
    }

    public async Task FilterAsync(string text)
    {
        await PressAsync("/");
        await Page.Keyboard.SendCharacterAsync(text);
        await PressAsync("Enter", "Home");
    }

    public async ValueTask DisposeAsync()
    {
        if (_browser is not null) await _browser.DisposeAsync();
        Directory.Delete(_directory, recursive: true);
    }

    private async Task<int> OpenAsync(string[] command)
    {
        _browser ??= await Browser.StartAsync(1500, 900);
        var path = Path.Combine(_directory, $"{++_files}.html");
        var code = SimCommands.Invoke([.. command, "--html", path], active: null);
        Bytes = new FileInfo(path).Length;
        await Page.GoToAsync($"file://{path}");
        await Page.WaitForExpressionAsync("!!sheets.diagram");
        return code;
    }
}
