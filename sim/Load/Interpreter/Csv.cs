using System.Text;

namespace Hyperscale.Det.Sim.Load.Interpreter;

/// <summary>Reads CSV by RFC 4180.</summary>
internal static class Csv
{
    public static List<List<string>> Read(string text, char comma)
    {
        List<List<string>> lines = [[]];
        var (field, isQuoted) = (new StringBuilder(), false);
        for (var at = 0; at < text.Length; at++)
        {
            var letter = text[at];
            if (letter == '"')
            {
                if (!isQuoted && at > 0 && text[at - 1] == '"') field.Append('"');
                isQuoted = !isQuoted;
            }
            else if (!isQuoted && (letter == comma || letter == '\n'))
            {
                lines[^1].Add(field.ToString());
                field.Clear();
                if (letter == '\n') lines.Add([]);
            }
            else if (isQuoted || letter != '\r') field.Append(letter);
        }

        if (field.Length > 0 || lines[^1].Count > 0) lines[^1].Add(field.ToString());
        else lines.RemoveAt(lines.Count - 1);
        return lines;
    }
}
