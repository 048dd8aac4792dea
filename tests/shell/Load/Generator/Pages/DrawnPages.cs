using System.Text.RegularExpressions;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Pages;

/// <summary>Draws small pages that name assets in the ways that real pages do.</summary>
/// <remarks>In a piece, each <c>U</c> stands for a new URL.</remarks>
internal sealed partial class DrawnPages(Random random)
{
    private static readonly string[] Pieces =
    [
        "<img src=\"U\">", "<IMG SRC=\" U \">", "<input type=image src=\"U\">",
        "<video poster=\"U\"></video>",
        "<img src=\"U\" srcset=\"U 2x\">", "<img src=\"U\" srcset=\"U 2x,U 1x\">", "<img srcset=\"U\">",
        "<img srcset=\"U 1.5x, U 3x\">", "<img srcset=\"U, U 2x\">", "<img src=\"U\" srcset=\"\">",
        "<img src=\"U\" srcset=\"U 16w, U 640w,\n U 1920w, U 3840w\" sizes=\"SIZES\">",
        "<img srcset=\"U 1024w, U 300w, U 768w\" sizes=\"SIZES\">",
        "<picture><source media=\"MEDIA\" srcset=\"U\"><source srcset=\"U\"><img src=\"U\"></picture>",
        "<picture><source type=image/webp media=\"MEDIA\" srcset=\"U 1x, U 2x\"><img src=\"U\"></picture>",
        "<picture><source type=image/x-none srcset=\"U\"><source><img src=\"U\"></picture>",
        "<script src=\"U\"></script>", "<script type=module src=\"U\"></script>",
        "<script defer type='text/javascript' src=\"U\"></script>", "<script nomodule src=\"U\"></script>",
        "<script type=text/template src=\"U\"></script>", "<script>'<img src=\"U\">'</script>",
        "<link rel=stylesheet href=\"U\">", "<link rel=stylesheet media=\"MEDIA\" href=\"U\">",
        "<link rel=STYLESHEET disabled href=\"U\">", "<link rel=canonical href=\"U\">",
        "<link rel=preload as=style href=\"U\">", "<link rel=preload as=font crossorigin href=\"U\">",
        "<link rel=preload as=script media=\"MEDIA\" href=\"U\">", "<link rel=preload href=\"U\">",
        "<link rel=preload as=image imagesrcset=\"U 400w, U 1600w\" imagesizes=\"SIZES\">",
        "<link rel=modulepreload href=\"U\">", "<svg><image href=\"U\"/></svg>",
        "<svg><use href=\"U#icon\"/></svg>", "<svg><use href=\"#icon\"/><script/><title/></svg>",
        "<!-- <img src=\"U\"> -->", "<noscript><img src=\"U\"></noscript>",
        "<textarea><img src=\"U\"></textarea>", "<template><img src=\"U\"></template>",
        "<div><template shadowrootmode=open><img src=\"U\"></template></div>",
        "<img src=\"data:,x\">", "<img src=\"\">", "<table><img src=\"U\"></table>", "<a href=\"U\">a</a>",
    ];

    private static readonly string[] Media =
    [
        "print", "screen", "all", "x", "(min-width: 800px)", "(max-width: 800px)", "(min-width: 90em)",
        "screen and (max-width: 1280px)", "only screen and (min-width:1281px)", "not print",
        "(width >= 600px)",
        "print, (min-width: 1px)", "(prefers-color-scheme: dark)", "(orientation: landscape)",
        "(min-width: 600px) and (max-width: 900px)",
    ];

    private static readonly string[] Sizes =
    [
        "", "100vw", "50vw", "300px", "(max-width: 600px) 100vw, 600px", "(min-width: 1000px) 20rem, 100vw",
        "(max-width: 1024px) 100vw, 1024px", "calc(50vw - 2rem)",
    ];

    private static readonly string[] Urls =
    [
        "aN", "/aN", "../aN", "./e/../aN", "aN?v=1&amp;w=2", "/width=128,quality=75/aN", "é/aN", "{aN}^|",
        "aN?{q}'", "e\\aN", "%7eaN%zz",
    ];

    private int _urls;

    public string Next()
    {
        var start = random.Next(4) == 0 ? "<base href=/b/c/>" : "";
        var body = Gap().Replace(string.Concat(random.GetItems(Pieces, 6)), gap => gap.Value switch
        {
            "MEDIA" => Draw(Media),
            "SIZES" => Draw(Sizes),
            _ => DrawUrl(),
        });
        return $"<!doctype html><link rel=icon href=data:,>{start}{body}";
    }

    private string DrawUrl() => Draw(Urls).Replace("N", $"{_urls++}", StringComparison.Ordinal);

    private string Draw(string[] choices) => choices[random.Next(choices.Length)];

    [GeneratedRegex(@"\b(U|MEDIA|SIZES)\b")]
    private static partial Regex Gap();
}
