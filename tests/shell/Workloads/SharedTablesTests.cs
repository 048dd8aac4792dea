using System.Text;
using Hyperscale.Det.Jobs;
using Hyperscale.Det.Jobs.JobFile;
using Hyperscale.Det.Shell.Load.Generator.Tables;
using Hyperscale.Det.Shell.Workloads;

namespace Hyperscale.Det.Tests.Shell.Workloads;

public sealed class SharedTablesTests : IDisposable
{
    private const string Job = """
        { "name": "j", "data": { "users": "users.csv" }, "workflows": [ { "name": "w", "kind": "http",
          "vus": 1, "iterations": 1, "steps": [ { "url": "http://a.test/${users.name}" } ] } ] }
        """;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("tables-");
    private readonly SharedTables _tables = new();

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    [NeedsNative]
    public void A_second_workflow_gets_the_rows_that_were_read_for_the_first()
    {
        Assert.Equal(["Jürgen", "Ann"], Start("first", "id,name\n1,Jürgen\n2,Ann"));
        // The file has the same id, so nobody reads it again.
        Assert.Equal(["Jürgen", "Ann"], Start("second", "name\nunread"));
    }

    [Fact]
    public void No_rows_stay_after_their_last_workflow()
    {
        Start("first", "name\nAnn");
        Directory.Delete(Path.Combine(_folder.FullName, "first"), recursive: true);

        Assert.Equal(["read again"], Start("second", "name\nread again"));
    }

    private List<string> Start(string attempt, string rows)
    {
        var directory = _folder.CreateSubdirectory(attempt);
        File.WriteAllText(Path.Combine(directory.FullName, "users.csv"), rows);
        var workflow = JobSpecReader.Read(Encoding.UTF8.GetBytes(Job), null, [], [], [])!.Workflows[0];
        var file = new JobFileRef("users.csv", new string('a', 64), 4);

        _tables.AddTo(directory.FullName, workflow with { Files = [file] });

        var packed = File.ReadAllBytes(Assert.Single(directory.GetFiles("#*")).FullName);
        return [.. new PackedRows(packed).Select(row => row[0].Text)];
    }
}
