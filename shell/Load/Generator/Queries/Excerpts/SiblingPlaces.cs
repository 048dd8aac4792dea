namespace Hyperscale.Det.Shell.Load.Generator.Queries.Excerpts;

/// <summary>Where each element of an outline stands among the children of its parent.</summary>
internal sealed class SiblingPlaces
{
    private readonly HtmlOutline _outline;
    private readonly (int Place, int Children)[] _counts;

    public SiblingPlaces(HtmlOutline outline)
    {
        (_outline, _counts) = (outline, new (int, int)[outline.Elements.Length]);
        for (var i = 0; i < _counts.Length; i++)
        {
            var parent = outline.Elements[i].Parent;
            if (parent >= 0) _counts[i].Place = ++_counts[parent].Children;
        }
    }

    /// <summary>An element without a parent may be in the head or in the body, and so anywhere.</summary>
    /// <inheritdoc cref="TagNeeds.Place"/>
    public bool MayBeAt(int number, int place) =>
        place == TagNeeds.AfterSibling
        || _outline.Elements[number].Parent is not (>= 0 and var parent)
        || _counts[number].Place == (place == TagNeeds.Last ? _counts[parent].Children : place);

    /// <summary>Whether its siblings would have this place without it.</summary>
    public bool Decides(int number, int place) => MayBeAt(number, place) || _counts[number].Place < place;
}
