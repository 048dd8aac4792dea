using System.Xml;
using System.Xml.XPath;

namespace Hyperscale.Det.Shell.Load.Generator.Queries;

/// <summary>Looks at the <see cref="QueryClock"/> while an XPath moves through a document.</summary>
internal sealed class TimedNavigator(XPathNavigator inner) : XPathNavigator
{
    private readonly XPathNavigator _inner = inner;

    public override string BaseURI => _inner.BaseURI;

    public override bool IsEmptyElement => _inner.IsEmptyElement;

    public override string LocalName => _inner.LocalName;

    public override string Name => _inner.Name;

    public override string NamespaceURI => _inner.NamespaceURI;

    public override XmlNameTable NameTable => _inner.NameTable;

    public override XPathNodeType NodeType => _inner.NodeType;

    public override string Prefix => _inner.Prefix;

    public override string Value => _inner.Value;

    public override XPathNavigator Clone() => new TimedNavigator(_inner.Clone());

    public override XmlNodeOrder ComparePosition(XPathNavigator? nav) => _inner.ComparePosition(Of(nav!));

    public override bool IsSamePosition(XPathNavigator other) => _inner.IsSamePosition(Of(other));

    public override bool MoveTo(XPathNavigator other) => _inner.MoveTo(Of(other));

    public override bool MoveToId(string id) => _inner.MoveToId(id);

    public override bool MoveToFirstNamespace(XPathNamespaceScope namespaceScope) =>
        _inner.MoveToFirstNamespace(namespaceScope);

    public override bool MoveToNextNamespace(XPathNamespaceScope namespaceScope) =>
        _inner.MoveToNextNamespace(namespaceScope);

    public override bool MoveToFirstAttribute() => QueryClock.Check() && _inner.MoveToFirstAttribute();

    public override bool MoveToNextAttribute() => QueryClock.Check() && _inner.MoveToNextAttribute();

    public override bool MoveToFirstChild() => QueryClock.Check() && _inner.MoveToFirstChild();

    public override bool MoveToNext() => QueryClock.Check() && _inner.MoveToNext();

    public override bool MoveToPrevious() => QueryClock.Check() && _inner.MoveToPrevious();

    public override bool MoveToParent() => QueryClock.Check() && _inner.MoveToParent();

    private static XPathNavigator Of(XPathNavigator timed) => ((TimedNavigator)timed)._inner;
}
