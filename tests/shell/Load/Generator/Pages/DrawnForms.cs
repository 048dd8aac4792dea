using System.Text.RegularExpressions;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Pages;

/// <summary>Draws small pages with a form, whose button has the id <c>c</c>.</summary>
internal sealed partial class DrawnForms(Random random)
{
    private static readonly string[] Fields =
    [
        "<input name=NAME>", "<input name=NAME value=TEXT>", "<input value=TEXT>",
        "<input name=NAME dirname=d>",
        "<input type=hidden name=NAME value=TEXT>", "<input type=hidden name=_charset_>",
        "<input type=PASSWORD name=NAME value=TEXT>", "<input type=nonsense name=NAME value=TEXT>",
        "<input type=email name=NAME value=' a@b.test '>", "<input type=url name=NAME value=' /a\n'>",
        "<input type=number name=NAME value=NUMBER>", "<input type=range name=NAME>",
        "<input type=range name=NAME min=1 max=4>", "<input type=range name=NAME max=10 value=NUMBER>",
        "<input type=color name=NAME>", "<input type=color name=NAME value=#A0B1C2>",
        "<input type=date name=NAME value=2024-02-29>", "<input type=date name=NAME value=TEXT>",
        "<input type=checkbox name=NAME>", "<input type=checkbox name=NAME checked>",
        "<input type=checkbox name=NAME value=TEXT checked>", "<input type=radio name=r value=TEXT>",
        "<input type=radio name=r value=TEXT checked>", "<input type=file name=NAME>",
        "<input name=NAME value=TEXT disabled>", "<input name=NAME value=TEXT readonly>",
        "<input name=NAME value=TEXT form=none>", "<input type=submit name=NAME value=TEXT>",
        "<input type=reset name=NAME>", "<button type=button name=NAME value=TEXT></button>",
        "<textarea name=NAME>\n 1\n2\r\n&amp;<b></textarea>", "<textarea name=NAME></textarea>",
        "<select name=NAME>OPTIONS</select>", "<select name=NAME multiple>OPTIONS</select>",
        "<select name=NAME size=3>OPTIONS</select>", "<select name=NAME></select>",
        "<fieldset disabled><legend><input name=NAME></legend><input name=NAME></fieldset>",
        "<fieldset disabled><fieldset><legend><input name=NAME></legend></fieldset></fieldset>",
        "<noscript><input name=NAME></noscript>", "<template><input name=NAME></template>",
        "<output name=NAME>1</output>", "<form novalidate action=inner>",
        "<div hidden><input name=NAME></div>",
    ];

    private static readonly string[] Options =
    [
        "<option>  a   b </option>", "<option value=TEXT>c</option>", "<option selected>d</option>",
        "<option disabled>e</option>", "<option selected disabled>f</option>", "<option value=''>g</option>",
        "<optgroup disabled><option>h</option></optgroup>",
        "<optgroup><option selected>i</option></optgroup>",
    ];

    // Real pages close a form early, or put fields outside of it.
    private static readonly string[] Layouts =
    [
        "FORM FIELDS FIELDS BUTTON </form> FIELDS", "FIELDS FORM FIELDS BUTTON FIELDS </form>",
        "<table>FORM<tr><td>FIELDS<td>FIELDS BUTTON</tr></form></table> FIELDS",
        "<table><tr><td>FORM FIELDS</td><td>FIELDS BUTTON</form></td></table> FIELDS",
        "<div>FORM FIELDS</div> FIELDS BUTTON </form>",
        "<input form=f name=NAME value=TEXT>FORM FIELDS BUTTON</form><input form=f name=NAME>",
        "<form action=other>FIELDS</form>FORM FIELDS BUTTON",
    ];

    private static readonly string[] Buttons =
    [
        "<button id=c></button>", "<button id=c name=go value=TEXT></button>",
        "<button name=go><b id=c>go</b></button>", "<input id=c type=submit name=go>",
        "<input id=c type=image name=go>", "<button id=c formaction=o?x=1 formmethod=POST></button>",
        "<button id=c formmethod=post formenctype=multipart/form-data></button>",
    ];

    private static readonly Dictionary<string, string[]> Choices = new()
    {
        ["NAME"] = ["a", "b", "c[]", "'é \"x'", "'d=&amp;'"],
        ["TEXT"] = ["''", "1", "'a b+c'", "Müller€", "日本", "'1\n2'", "\"~*'()!-._\"", "'&amp;%20='"],
        ["NUMBER"] = ["7", "2.5", "-1", "x", "''", "99", "' 1'", "+1"],
        ["BUTTON"] = Buttons,
        ["ACTION"] = ["", "action=''", "action=s", "action='/s?old=1#top'", "action=' ../é '"],
        ["METHOD"] =
        [
            "", "method=GET", "method=put", "method=post", "method=Post", "method=post enctype=text/plain",
            "method=post enctype=multipart/form-data", "method=post accept-charset=ISO-8859-1",
        ],
        ["FORM"] = ["<form id=f novalidate ACTION METHOD>"],
    };

    public string Next()
    {
        var start = random.Next(4) == 0 ? "<base href=/b/c/>" : "";
        return $"<!doctype html><link rel=icon href=data:,>{start}{Fill(Draw(Layouts))}";
    }

    private string Fill(string piece) => Gap().Replace(piece, gap => gap.Value switch
    {
        "FIELDS" => string.Concat(random.GetItems(Fields, 3).Select(Fill)),
        "OPTIONS" => string.Concat(random.GetItems(Options, 3).Select(Fill)),
        _ => Choices.TryGetValue(gap.Value, out var choices) ? Fill(Draw(choices)) : gap.Value,
    });

    private string Draw(string[] choices) => choices[random.Next(choices.Length)];

    [GeneratedRegex("[A-Z]{4,}")]
    private static partial Regex Gap();
}
