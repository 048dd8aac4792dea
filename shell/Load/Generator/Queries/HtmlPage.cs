using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Shell.Load.Generator.Queries.Excerpts;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>A page for selectors. To build its whole tree costs as much as hundreds of requests, so the
/// library gets only an excerpt where that gives the same.</summary>
internal sealed class HtmlPage(BodyCopy page, CssQueries library) : IParsedBody
{
    private static readonly string TooDeep = $"the HTML has more than {CssQueries.DepthMax} levels";

    // Mostly one of the first elements that may match does.
    private const int FirstFew = 4;

    // To begin a tree costs about as much as to parse so many characters.
    private const int CostOfTree = 500;

    private HtmlOutline? _outline;
    private (HtmlTree? Tree, bool IsBuilt) _whole;
    private int _spent;

    public string? Find(string query, string? attribute, List<FoundValue> found, int countMax)
    {
        var (use, before) = (attribute is null ? ElementUse.Text : ElementUse.Attribute, found.Count);
        foreach (var tree in ListTrees(query, use, wantsOne: countMax - before == 1))
        {
            var fault = tree is null ? TooDeep : tree.Find(query, attribute, found, countMax);
            if (fault is not null || found.Count > before) return fault;
        }

        return null;
    }

    public PageControl? Click(string query, out string fault)
    {
        fault = PageControl.NoElement;
        foreach (var tree in ListTrees(query, ElementUse.Click, wantsOne: true))
        {
            fault = TooDeep;
            var control = tree?.Click(query, out fault);
            if (fault != PageControl.NoElement) return control;
        }

        return null;
    }

    public void Release()
    {
        _outline?.Release();
        page.Release();
    }

    /// <summary>The next one is needed only if the last has no match. Null stands for one that is too deep.
    /// </summary>
    private IEnumerable<HtmlTree?> ListTrees(string query, ElementUse use, bool wantsOne)
    {
        var needs = _whole.IsBuilt ? null : library.FindNeeds(query);
        for (var countMax = wantsOne ? FirstFew : int.MaxValue; needs is not null; countMax = int.MaxValue)
        {
            _outline ??= new HtmlOutline(page.Bytes);
            if (HtmlExcerpt.Make(_outline, needs, use, countMax) is not { } excerpt) break;
            if (!excerpt.MayMatch) yield break;

            // Many rules together are served better by one tree.
            var html = excerpt.Write();
            _spent += html.Length + CostOfTree;
            if (_spent > page.Bytes.Count + (2 * CostOfTree)) break;

            yield return library.BuildTree(html);
            if (!excerpt.IsPartial) yield break;
        }

        if (!_whole.IsBuilt) _whole = (library.BuildTree(Encoding.UTF8.GetString(page.Bytes)), true);
        yield return _whole.Tree;
    }
}
