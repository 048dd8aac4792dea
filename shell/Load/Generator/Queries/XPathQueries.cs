using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using System.Xml;
using System.Xml.XPath;
using Hyperscale.Det.Jobs.Scenarios.Bodies;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>XPath 1.0 on XML. Names have the prefixes of the document, and one that it lacks stands
/// for any. So does no prefix, if no such element is without one. No DTD is read.</summary>
internal sealed partial class XPathQueries : IQueryLanguage
{
    private readonly ParsedQueries<XPathExpression> _paths = new(PathOf);

    public string? FaultOf(string query) => _paths[query].Fault;

    public IParsedBody? Parse(ReadOnlySpan<byte> body, string? type, out string? fault)
    {
        fault = null;
        using var reader = new PrefixReader(Encoding.UTF8.GetString(body).TrimStart('\uFEFF').TrimStart())
        {
            Normalization = true,
            EntityHandling = EntityHandling.ExpandEntities,
            DtdProcessing = DtdProcessing.Ignore,
            XmlResolver = null,
        };
        try
        {
            return new Document(new XPathDocument(reader).CreateNavigator(), reader.Used, _paths);
        }
        catch (XmlException e)
        {
            fault = $"the body is not well-formed XML (line {e.LineNumber}, column {e.LinePosition})";
            return null;
        }
    }

    private static (XPathExpression?, string?) PathOf(string query)
    {
        try
        {
            return (XPathExpression.Compile(query, new Prefixes()), null);
        }
        catch (XPathException)
        {
            return (null, "its syntax is wrong, or XPath 1.0 lacks one of its functions");
        }
    }

    // Without a prefix, only the name of an element counts: no attribute, function, axis or operator.
    [GeneratedRegex("""
        '[^']*' | "[^"]*" | (?<prefix>\w[\w.-]*):(?<name>\w[\w.-]*|\*)
        | (?<![\w.] | \w- | (@|\$|attribute::|namespace::)\s*)
          ((?<=(^|[/[(,|:])\s*) | (?!(and|or|div|mod)(?![\w.-])))
          (?<name>(?>[^\W\d][\w.-]*))(?!\s*[(:])
        """, RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex QuotedOrName();

    // A prefix is its own namespace, in the document and in the path. So a job declares none.
    private sealed class PrefixReader(string text) : XmlTextReader(new StringReader(text))
    {
        public HashSet<string> Used { get; } = [];

        public override string NamespaceURI =>
            Prefix == "xmlns" || Name == "xmlns" ? base.NamespaceURI : Prefix;

        public override string Prefix
        {
            get
            {
                if (base.Prefix != "") Used.Add(base.Prefix);
                return base.Prefix;
            }
        }
    }

    private sealed class Prefixes : IXmlNamespaceResolver
    {
        public string LookupNamespace(string prefix) => prefix;

        public string LookupPrefix(string namespaceName) => namespaceName;

        public IDictionary<string, string> GetNamespacesInScope(XmlNamespaceScope scope) =>
            new Dictionary<string, string>();
    }

    private sealed class Document(
        XPathNavigator root, HashSet<string> prefixes, ParsedQueries<XPathExpression> paths) : IParsedBody
    {
        public string? Find(string query, string? attribute, List<FoundValue> found, int countMax)
        {
            // Otherwise a check that forbids Fault or soap:Fault would hold for a server that writes s:Fault.
            query = QuotedOrName().Replace(
                query, name => IsExact(name) ? name.Value : WithAnyPrefix(name.Groups["name"].Value));
            if (paths[query].Parsed is not { } path) return "the XPath with its values is not valid";
            try
            {
                found.AddRange(MatchesOf(new TimedNavigator(root).Evaluate(path))
                    .Take(countMax - found.Count));
                return null;
            }
            catch (TimeoutException)
            {
                return IResponseQueries.Overdue;
            }
            catch (XPathException)
            {
                return "the XPath has a value where it needs nodes";
            }
        }

        private static string WithAnyPrefix(string name) => name == "*" ? name : $"*[local-name()='{name}']";

        private bool IsExact(Match match) => match.Groups["prefix"] is { Success: true } prefix
            ? prefixes.Contains(prefix.Value)
            : !match.Groups["name"].Success || prefixes.All(one => one is "" or "xmlns")
                || root.SelectDescendants(match.Value, "", matchSelf: false).MoveNext();

        private static IEnumerable<FoundValue> MatchesOf(object result) => result switch
        {
            XPathNodeIterator nodes =>
                nodes.Cast<XPathNavigator>().Select(node => new FoundValue(node.Value.Trim())),
            double number when double.IsFinite(number) =>
                [new(number.ToString(CultureInfo.InvariantCulture), IsJson: true)],
            string text when text != "" => [new(text)],
            bool holds => [new(holds ? "true" : "false", IsJson: true)],
            _ => [],
        };
    }
}
