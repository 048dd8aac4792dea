using Hyperscale.Det.Jobs.Scenarios.Bodies;
using Hyperscale.Det.Kernel;

namespace Hyperscale.Det.Jobs.Scenarios.Pages;

/// <summary>Puts what a job types into the fields of a form.</summary>
internal static class FormFilling
{
    /// <summary>What the form sends. Typed values replace those of their name, and unknown names come last.
    /// </summary>
    /// <param name="emptied">Names that get no value.</param>
    public static List<FormEntry> Fill(
        IReadOnlyList<FormEntry> fields, List<FormEntry> typed, IReadOnlyList<string> emptied)
    {
        var left = new SortedMap<string, List<FormEntry>>();
        foreach (var name in emptied) left.TryAdd(name, []);
        foreach (var entry in typed)
        {
            left.TryAdd(entry.Name, []);
            left[entry.Name].Add(entry);
        }

        var lastPlaces = FindLastPlaces(fields, left);
        var sent = new List<FormEntry>();
        foreach (var (place, field) in fields.Index())
        {
            // Frameworks put a hidden field of the same name beside a box, and no user can change it.
            var isTyped = lastPlaces.TryGetValue(field.Name, out var last)
                && (field.Kind != FieldKind.Hidden || fields[last].Kind == FieldKind.Hidden);
            if (isTyped) sent.AddRange(TakeValues(left[field.Name], field, isLast: place == last));
            else if (field.IsSent) sent.Add(field);
        }

        return [.. sent, .. typed.Where(entry => !lastPlaces.ContainsKey(entry.Name))];
    }

    /// <summary>For each typed name, its last visible field, or else its last hidden one.</summary>
    private static SortedMap<string, int> FindLastPlaces(
        IReadOnlyList<FormEntry> fields, SortedMap<string, List<FormEntry>> typed)
    {
        var places = new SortedMap<string, int>();
        foreach (var (place, field) in fields.Index().Where(field => typed.ContainsKey(field.Item.Name)))
        {
            var hasVisible = places.TryGetValue(field.Name, out var last)
                && fields[last].Kind != FieldKind.Hidden;
            if (field.Kind != FieldKind.Hidden || !hasVisible) places[field.Name] = place;
        }

        return places;
    }

    private static List<FormEntry> TakeValues(List<FormEntry> values, FormEntry field, bool isLast)
    {
        var from = isLast || field.Kind != FieldKind.Box
            ? 0
            : values.FindIndex(entry => entry.Value == field.Value);
        if (from < 0 || values.Count == 0) return [];

        var taken = values.GetRange(from, isLast ? values.Count : 1);
        values.RemoveRange(from, taken.Count);
        return taken;
    }
}
