using System.Text.RegularExpressions;
using System.Xml;
using System.Xml.Linq;
using Hyperscale.Det.Results.Tools.Counts;
using Hyperscale.Det.Shell.Load.WorkloadPipe;

namespace Hyperscale.Det.Shell.Workloads.LoadTools;

/// <summary>What only the test plan tells, and not its results.</summary>
internal sealed partial class JMeterPlan
{
    private const int DepthMax = 100;

    private readonly string _text;
    private readonly HashSet<string> _properties;
    private readonly HashSet<string> _asserted = [];

    // For each name of a sampler, whether only Debug Samplers have it.
    private readonly Dictionary<string, bool> _isDebug = [];

    private JMeterPlan(string text)
    {
        _text = text;
        _properties = [.. Property().Matches(text).Select(match => match.Groups["name"].Value)];
        try
        {
            // JMeter writes control characters as references, which XML 1.0 forbids.
            using var reader = XmlReader.Create(
                new StringReader(text), new XmlReaderSettings { CheckCharacters = false });
            FindAsserted(XElement.Load(reader).Element("hashTree"), isInScope: false, depth: 0);
        }
        // Then only failed assertions count, which cannot make a threshold hold.
        catch (XmlException)
        {
        }
    }

    /// <summary>Whether a parent sample has children that are not one request each. Its row counts only its
    /// children.</summary>
    public bool HidesSamples { get; private set; }

    /// <summary>Null if the file cannot be read. JMeter will say so.</summary>
    public static JMeterPlan? Read(string path)
    {
        try
        {
            return new JMeterPlan(File.ReadAllText(path));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Whether an assertion judges the sampler with this name, or a sampler of this transaction.
    /// </summary>
    public bool HasAssertions(string label) => _asserted.Contains(label);

    public bool IsDebug(string label) => _isDebug.GetValueOrDefault(label);

    public bool Reads(string property) => _properties.Contains(property);

    /// <summary>The job file reaches a test plan only through properties, which a plan may ignore.</summary>
    public void NoteUnusedFields(ToolConfig config, ToolResults results)
    {
        // Other files may read them.
        if (_text.Contains("<IncludeController", StringComparison.Ordinal)) return;
        (string Field, string Property, bool IsGiven)[] fields =
        [
            ("vus", "vus", config.Vus is not null), ("ramp", "ramp", config.RampSeconds > 0),
            ("rate", "rate", config.Rate is not null), ("maxVus", "vus", config.MaxVus is not null),
            ("url", "url", config.Spec.Url is not null),
        ];
        foreach (var (field, property, _) in fields.Where(one => one.IsGiven && !Reads(one.Property)))
            results.Note($"the test plan overrides {field} of the job file; use ${{__P({property})}} in it");
    }

    // Each element is followed by a hashTree with its children. An assertion judges its parent, and all that
    // is below its parent. Returns whether the tree has an assertion.
    private bool FindAsserted(XElement? tree, bool isInScope, int depth)
    {
        if (tree is null || depth > DepthMax) return false;
        var elements = tree.Elements()
            .Where(one => one.Name != "hashTree" && (string?)one.Attribute("enabled") != "false").ToList();
        var hasAny = elements.Exists(IsAssertion);
        isInScope |= hasAny;
        foreach (var element in elements.Where(one => !IsAssertion(one)))
        {
            var children = element.ElementsAfterSelf("hashTree").FirstOrDefault();
            var hasOwn = FindAsserted(children, isInScope, depth + 1);
            if (MakesSamples(element)) AddSampler(element, isAsserted: isInScope || hasOwn);
            hasAny |= hasOwn;
        }

        return hasAny;
    }

    private void AddSampler(XElement sampler, bool isAsserted)
    {
        var name = (string?)sampler.Attribute("testname") ?? "";
        var isDebug = sampler.Name == "DebugSampler";
        if (isAsserted) _asserted.Add(name);
        _isDebug[name] = isDebug && _isDebug.GetValueOrDefault(name, true);
        HidesSamples |= (isDebug || IsParent(sampler))
            && sampler.Ancestors().Any(tree => IsParent(tree.ElementsBeforeSelf().LastOrDefault()));
    }

    private static bool IsParent(XElement? element) => element?.Elements("boolProp").Any(one =>
        (string?)one.Attribute("name") == "TransactionController.parent" && one.Value == "true") == true;

    private static bool IsAssertion(XElement element) =>
        element.Name.LocalName.EndsWith("Assertion", StringComparison.Ordinal);

    private static bool MakesSamples(XElement element) => element.Name == "TransactionController"
        || element.Name.LocalName.Contains("Sampler", StringComparison.Ordinal);

    [GeneratedRegex("""(__P|__property|props\.get|getProperty)\(\s*("|'|&quot;|&apos;)?(?<name>[\w.-]+)""")]
    private static partial Regex Property();
}
