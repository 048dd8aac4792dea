using System.Text;
using System.Text.Json.Nodes;
using Hyperscale.Det.Shell.Cli.Commands.Authoring;
using Hyperscale.Det.Shell.Cli.JobFiles;
using Hyperscale.Det.Shell.Cli.JobFiles.Import;

namespace Hyperscale.Det.Tests.Shell.Cli.JobFiles.Import;

public sealed class TypedPasswordsTests
{
    private const string Json = "-H 'Content-Type: application/json' ";

    [Theory]
    [InlineData("-d 'log=ann&pwd=hunter%262'", "hunter&2")]
    [InlineData("-d 'user[password]=hunter2&user[password_confirmation]=hunter2'", "hunter2")]
    [InlineData("-d 'j_password=hunter%24%7B2'", "hunter${2")]
    [InlineData("-F newPassword=hunter2", "hunter2")]
    [InlineData("-G -d client_secret=hunter2", "hunter2")]
    [InlineData(Json + """-d '{"user":{"password":"hunter 2"}}'""", "hunter 2")]
    [InlineData(Json + """-d '{ "password" : "hunter\"2" }'""", "hunter\"2")]
    [InlineData("""-d '<w:Pwd Type="t">hunter&amp;2</w:Pwd>' -H 'Content-Type: text/xml'""", "hunter&2")]
    [InlineData("-u ann:hunter:2", "hunter:2")]
    [InlineData("-H 'Authorization: Basic YW5uOmh1bnRlcjI='", "hunter2")]
    [InlineData("-H 'X-Password: hunter2'", "hunter2")]
    [InlineData("-x http://ann:hunter%402@proxy.example:3128", "hunter@2")]
    public void A_password_becomes_a_secret_variable(string options, string password)
    {
        var job = Convert($"curl http://shop.example/login {options}");

        var taken = TypedPasswords.TakeFrom(job);

        Assert.Equal([("SHOP_PASSWORD", password)], taken);
        Assert.DoesNotContain("hunter", job.ToJsonString(), StringComparison.Ordinal);
        Assert.Contains("${password}", job.ToJsonString(), StringComparison.Ordinal);
        Assert.Equal(
            """{"password":{"env":"SHOP_PASSWORD","secret":true}}""", job["variables"]!.ToJsonString());
    }

    [Fact]
    public void Routes_checkboxes_and_other_fields_stay()
    {
        var job = Convert(
            "curl http://shop.example/password/reset -d 'remember_password=on&passenger=ann&compass=north"
            + "&password_length=12&shipping=fast'");
        var before = job.ToJsonString();

        Assert.Empty(TypedPasswords.TakeFrom(job));
        Assert.Equal(before, job.ToJsonString());
    }

    [Fact]
    public async Task A_converted_job_finds_its_password_beside_it()
    {
        var folder = Directory.CreateTempSubdirectory("hyperscale-test-");
        var file = Path.Combine(folder.FullName, "login.yaml");

        await CliCall.RunAsync("convert", "--out", file, "--", "curl", "-u", "ann:hunter=2", "http://h/");
        var sent = JsonNode.Parse(LocalJob.Load(file, new()).Bytes.Span)!;
        var written = await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken);
        folder.Delete(recursive: true);

        Assert.Equal(
            """{"secret":true,"value":"hunter=2"}""", sent["variables"]!["password"]!.ToJsonString());
        Assert.DoesNotContain("hunter", written, StringComparison.Ordinal);
    }

    private static JsonObject Convert(string command)
    {
        var job = ConvertedJobs.New();
        ConvertCommand.Convert(Encoding.UTF8.GetBytes(command), "shop", new([], false), null, job);
        return job.ToJson("shop");
    }
}
