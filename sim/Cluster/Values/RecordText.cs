using System.Text;

namespace Hyperscale.Det.Sim.Cluster.Values;

/// <summary>A value of core as one line. A record's own text would show lists as the names of their
/// types.</summary>
internal static class RecordText
{
    /// <summary>The text ends soon after <paramref name="lengthMax"/> characters.</summary>
    public static string Of(object value, int lengthMax)
    {
        var text = new StringBuilder();
        Append(value);
        return text.ToString();

        void Append(object? part)
        {
            if (part is null || text.Length > lengthMax) return;
            var layout = TypeLayout.Of(part.GetType());
            if (layout.IsLeaf) text.Append(ValueText.Of(part));
            else if (layout.Elements is { } elements)
                Join("[", elements(part).Cast<object?>().Select(item => ("", item)), "]");
            else
                Join(
                    $"{layout.Name} {{ ",
                    layout.Fields.Select(field => ($"{TypeLayout.NameOf(field)} = ", field.GetValue(part))),
                    " }");
        }

        void Join(string open, IEnumerable<(string Name, object? Value)> parts, string close)
        {
            text.Append(open);
            foreach (var (index, (name, part)) in parts.TakeWhile(_ => text.Length <= lengthMax).Index())
            {
                text.Append(index == 0 ? name : $", {name}");
                Append(part);
            }

            text.Append(close);
        }
    }
}
