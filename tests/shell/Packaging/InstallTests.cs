using System.Diagnostics;
using Hyperscale.Det.Tests.Shell.Cli;

namespace Hyperscale.Det.Tests.Shell.Packaging;

/// <summary>Installs the program as <c>shell/docs/install.md</c> says, into a new folder, and uses it there.
/// </summary>
/// <remarks>Each test compiles and packs for minutes, so it only runs when asked for by name.</remarks>
[NeedsLinux]
public sealed class InstallTests : IDisposable
{
    private static readonly string Root = Path.GetFullPath(Path.Combine(Examples.Directory, "../.."));

    private readonly string _folder = Directory.CreateTempSubdirectory("hyperscale-test-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact(Explicit = true)]
    public Task The_tool_runs_a_job() => RunAsync("""
        dotnet pack "$ROOT/shell" -o packages
        dotnet tool install Hyperscale.Det --source packages --tool-path tools
        tools/hyperscale run "$ROOT/shell/examples/exec.json"
        """);

    [Fact(Explicit = true)]
    public Task The_example_of_the_simulator_passes() => RunAsync("""
        export NUGET_PACKAGES=$PWD/cache
        dotnet pack "$ROOT/sim/Engine/Machines" -o packages
        cp -r "$ROOT/sim/examples/own-machine" .
        cd own-machine
        dotnet test -p:RestoreAdditionalProjectSources="$PWD/../packages"
        """);

    [Fact(Explicit = true)]
    public Task The_file_runs_a_job_and_the_debian_package_has_valid_services() => RunAsync("""
        dotnet publish "$ROOT/shell" -r linux-$(uname -m | sed 's/x86_64/x64/; s/aarch64/arm64/') -o out
        mv out/hyperscale out/renamed
        out/renamed run "$ROOT/shell/examples/http.json"
        "$ROOT/shell/packaging/deb/build" out/renamed
        dpkg-deb -x hyperscale_*.deb files
        test -f "files$(sed -n 's/^Documentation=file://p' files/usr/lib/systemd/system/*.service | uniq)"
        sed -i "s|ExecStart=|ExecStart=$PWD/files|" files/usr/lib/systemd/system/*.service
        systemd-analyze verify files/usr/lib/systemd/system/*.service
        """);

    [Fact(Explicit = true)]
    public Task The_recipe_for_xunit_works_from_the_templates_of_the_sdk() => RunAsync("""
        block() { sed -n "/^\`\`\`$1/,/^\`\`\`/p" "$ROOT/shell/docs/recipes/aspnet.md" | sed '1d;$d'; }
        dotnet pack "$ROOT/shell/Testing" -o packages
        export NUGET_PACKAGES=$PWD/cache
        echo '<configuration><packageSources><add key="own" value="packages" />
            </packageSources></configuration>' >nuget.config
        eval "$(block sh)"
        block csharp | sed 's/< 200/< 5000/' >Shop.Tests/LoadTests.cs
        dotnet test Shop.Tests --collect 'XPlat Code Coverage'
        test "$(grep -rho '<package name="[^"]*' Shop.Tests/TestResults)" = '<package name="Shop'
        grep -r 'https://127.0.0.1' Shop.Tests/bin --include='forecast-*.json'

        block csharp >Shop.Tests/LoadTests.cs
        slow='app.Use(async (context, next) => { await Task.Delay(400); await next(context); });'
        sed -i "/UseHttpsRedirection/a $slow" Shop/Program.cs
        dotnet test Shop.Tests | tee log
        grep -E 'Failed: +1, Passed: +1,' log
        grep 'conclusion: threshold crossed (p95Ms < 200)' log
        test -s "$(grep -om1 '/[^ ]*html' log)"
        """);

    private async Task RunAsync(string commands)
    {
        var start = new ProcessStartInfo("bash", ["-e", "-c", $"exec 2>&1\n{commands}"])
        {
            WorkingDirectory = _folder,
            RedirectStandardOutput = true,
        };
        start.Environment["ROOT"] = Root;
        using var process = Process.Start(start)!;
        var output = await process.StandardOutput.ReadToEndAsync();
        await process.WaitForExitAsync();
        Assert.True(process.ExitCode == 0, output);
    }
}
