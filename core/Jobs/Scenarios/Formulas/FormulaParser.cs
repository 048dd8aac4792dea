using System.Text;

namespace Hyperscale.Det.Jobs.Scenarios.Formulas;

/// <summary>Reads what stands between <c>${</c> and <c>}</c>.</summary>
/// <param name="isData">Whether a name is that of a data file.</param>
internal sealed class FormulaParser(string text, Func<string, bool> isData)
{
    // This also bounds how deep the parser and a formula call themselves.
    private const int TermsMax = 64;

    private static Formula Nothing => new Formula.Literal("");

    private int _at;
    private int _terms;
    private string? _fault;

    /// <summary>Null for the name of a value, and with a fault for what is malformed.</summary>
    public static Formula? Parse(string text, Func<string, bool> isData, out string? fault)
    {
        fault = null;
        // A column may have any name, so all that follows the name of a data file is one.
        if (Formula.IsName(text) || Formula.IsBuiltIn(text) || isData(text.Split('.')[0])) return null;
        var parser = new FormulaParser(text, isData);
        var formula = parser.Sum();
        if (parser.Peek() is '<' or '>' or '=' or '!')
            parser.Refuse("compare outside of the placeholder, as in ${a + 1} > 5");
        if (parser._at < text.Length) parser.Miss("one of + - * / %");
        fault = parser._fault;
        return fault is null ? formula : null;
    }

    private Formula Sum() => Chain("+-", () => Chain("*/%", Signed));

    private Formula Chain(string signs, Func<Formula> next)
    {
        var left = next();
        while (signs.Contains(Peek(), StringComparison.Ordinal))
            left = new Formula.Call(Function.OfSign(text[_at++]), [left, next()]);
        return left;
    }

    private Formula Signed()
    {
        Count();
        if (Take('-')) return new Formula.Call(Function.OfSign('-'), [new Formula.Literal("0"), Signed()]);
        var value = Term();
        while (Peek() is '.' or '[')
        {
            var key = text[_at++] == '.' ? new Formula.Literal(Name()) : Closed(Sum(), ']');
            value = (value, key) is (Formula.Named(var data), Formula.Literal(var column)) && isData(data)
                ? new Formula.Named($"{data}.{column}")
                : new Formula.Call(Function.PartAt((key as Formula.Literal)?.Text), [value, key]);
            Count();
        }

        return value;
    }

    private Formula Term()
    {
        if (Take('(')) return Closed(Sum(), ')');
        if (Peek() is '\'' or '"') return Quoted(text[_at++]);
        if (char.IsAsciiDigit(Peek())) return new Formula.Literal(While(c => char.IsDigit(c) || c == '.'));
        var name = Name();
        if (!Take('(')) return new Formula.Named(name);
        if (name is "body" or "status" || (name == "round" && Peek() == ')'))
            return Closed(new Formula.Named($"{name}()"), ')');
        if (name == "uuid") return Refuse("use a variable with uuid: true, and in loops with perRound: true");
        List<Formula> arguments = Peek() == ')' ? [] : [Sum()];
        while (Take(',')) arguments.Add(Sum());
        Closed(Nothing, ')');
        if (Function.Find(name) is not { } function)
            return Refuse(
                $"'{name}' is not a function; use body, status, {string.Join(", ", Function.Names)}");
        return function.Takes(arguments.Count)
            ? new Formula.Call(function, [.. arguments])
            : Refuse($"write {function.Name}({function.Parameters})");
    }

    private Formula Quoted(char quote)
    {
        var value = new StringBuilder();
        while (_at < text.Length && text[_at] != quote)
        {
            var c = text[_at++];
            if (c == '\\' && _at < text.Length && "nrt\\'\"".Contains(text[_at], StringComparison.Ordinal))
                c = text[_at++] switch { 'n' => '\n', 'r' => '\r', 't' => '\t', var other => other };
            value.Append(c);
        }

        return Closed(new Formula.Literal(value.ToString()), quote);
    }

    private string Name()
    {
        if (!Formula.IsOfName(Peek())) Miss("a name, a number or a string in quotes");
        return While(Formula.IsOfName);
    }

    private string While(Func<char, bool> belongs)
    {
        var start = _at;
        while (_at < text.Length && belongs(text[_at])) _at++;
        return text[start.._at];
    }

    private char Peek()
    {
        While(char.IsWhiteSpace);
        return _at < text.Length ? text[_at] : '\0';
    }

    private bool Take(char sign)
    {
        if (Peek() != sign) return false;
        _at++;
        return true;
    }

    private void Count()
    {
        if (++_terms > TermsMax) Refuse($"it has more than {TermsMax} terms; move some into variables");
    }

    private Formula Closed(Formula inner, char end) => Take(end) ? inner : Miss($"a closing {end}");

    private Formula Miss(string what) => Refuse($"character {_at + 1} must be {what}");

    // Nothing is left to read, so every loop ends.
    private Formula Refuse(string fault)
    {
        (_fault, _at) = (_fault ?? fault, text.Length);
        return Nothing;
    }
}
