using Microsoft.CodeAnalysis;

namespace Hyperscale.Det.Kernel.Generators;

/// <summary>Writes the mechanical parts of core while it compiles: fingerprints, codecs, the fields of job
/// files, and settings.</summary>
/// <remarks>The simulator also runs it on mutants and on older builds of core. So the meaning of a
/// declaration must not change: an older build would get other bytes than it had.</remarks>
[Generator(LanguageNames.CSharp)]
public sealed class CoreGenerator : IIncrementalGenerator
{
    private static readonly DiagnosticDescriptor Refused = new(
        "HYPERSCALE001", "Code cannot be generated", "{0}", "Generation", DiagnosticSeverity.Error, true);

    public void Initialize(IncrementalGeneratorInitializationContext context)
    {
        Register(context, "Kernel", "Fingerprinted", FingerprintSource.Write);
        Register(context, "Kernel.Wire", "Encoded", CodecSource.Write);
        Register(context, "Kernel.Declarations", "JobBlock", JobBlockSource.Write);
        Register(context, "Kernel.Settings", "Settings", SettingsSource.Write);
    }

    private static void Register(
        IncrementalGeneratorInitializationContext context, string folder, string marker, Action<Part> write)
    {
        var home = $"Hyperscale.Det.{folder}";
        var results = context.SyntaxProvider.ForAttributeWithMetadataName(
            $"{home}.{marker}Attribute",
            (_, _) => true,
            (marked, _) =>
            {
                var part = new Part(
                    (INamedTypeSymbol)marked.TargetSymbol, marked.SemanticModel.Compilation, home);
                write(part);
                return new Result($"{part.FileName}.{marker}.g.cs", part.Finish(), part.Faults);
            });
        context.RegisterSourceOutput(results, (output, result) =>
        {
            foreach (var (place, text) in result.Faults)
                output.ReportDiagnostic(Diagnostic.Create(Refused, place, text));
            output.AddSource(result.FileName, result.Text);
        });
    }

    private sealed record Result(string FileName, string Text, IReadOnlyList<(Location, string)> Faults);
}
