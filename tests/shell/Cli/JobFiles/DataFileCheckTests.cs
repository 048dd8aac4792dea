using Hyperscale.Det.Jobs;
using Hyperscale.Det.Shell.Cli.JobFiles;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles;

public sealed class DataFileCheckTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("data-check-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public void Each_flaw_of_a_file_is_told_and_a_body_that_is_gone_is_a_fault()
    {
        File.WriteAllText(Path.Combine(_folder, "rows.csv"), "a,b,c\n1,,\n");
        File.WriteAllText(Path.Combine(_folder, "body.txt"), "${a}");
        File.WriteAllText(Path.Combine(_folder, "job.yaml"), """
            name: a
            data: { rows: { file: rows.csv, pick: unique } }
            workflows:
              - { name: a, kind: http, duration: 1s, vus: 2,
                  steps: [{ url: "http://a.test/${rows.b}/${rows.c}", bodyFile: body.txt }] }
            """);
        var job = LocalJob.Open(Path.Combine(_folder, "job.yaml"));
        var (faults, notes) = (new List<JobFault>(), new List<JobNote>());

        var spec = job.Check(null, faults, notes)!;
        File.Delete(Path.Combine(_folder, "body.txt"));
        DataFileCheck.Read(spec, job.Files, faults, []);

        Assert.All(
            ["1 row, and workflow 'a' needs about 40 ", "no value for b", "no value for c",
                "${a} as plain text"],
            (string told) => Assert.Single(notes, note => note.Message.Contains(told)));
        Assert.StartsWith("sends body.txt, which cannot be read", Assert.Single(faults).Message);
    }

    [Fact]
    public void A_part_with_more_than_its_share_of_users_needs_more_rows()
    {
        File.WriteAllText(Path.Combine(_folder, "rows.csv"), $"id\n{string.Join('\n', new int[150])}\n");
        File.WriteAllText(Path.Combine(_folder, "job.yaml"), """
            name: a
            datacenters: { shares: { a: 50%, b: 30%, c: 20% } }
            data: { rows: { file: rows.csv, pick: unique } }
            workflows:
              - { name: a, kind: http, duration: 20s, vus: 7, pace: 1s,
                  steps: [{ url: "http://a.test/${rows.id}" }] }
            """);
        var notes = new List<JobNote>();

        LocalJob.Open(Path.Combine(_folder, "job.yaml")).Check(null, [], notes);

        // The first part has every other row, and its 4 users make 80 of the 140 iterations.
        Assert.Contains("needs about 159 ", Assert.Single(notes).Message, StringComparison.Ordinal);
    }
}
