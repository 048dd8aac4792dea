using System.Collections.Concurrent;
using Hyperscale.Det.Shell.Platform.Ports;
using PuppeteerSharp;

namespace Hyperscale.Det.Tests.Shell.Node.Pages;

/// <summary>A headless Chromium with one page. With <c>TESTS_BROWSER=firefox</c> it is a Firefox.</summary>
internal sealed class Browser : IAsyncDisposable
{
    // Ubuntu allows a sandbox only to Google's package and to its own snap, which cannot read our /tmp.
    private static readonly string[] Names = File.Exists("/snap/bin/chromium")
        ? ["google-chrome"]
        : ["google-chrome", "chromium", "chromium-browser", "chrome"];

    private static readonly string[] FirefoxNames = ["firefox-esr", "firefox"];

    private readonly IBrowser _browser;

    private Browser(IBrowser browser, IPage page) => (_browser, Page) = (browser, page);

    public static bool IsFirefox => Environment.GetEnvironmentVariable("TESTS_BROWSER") == "firefox";

    public IPage Page { get; }

    /// <summary>What the page complained about.</summary>
    public ConcurrentQueue<string> Errors { get; } = new();

    /// <summary>Skips the test if no browser is installed.</summary>
    public static LaunchOptions CreateOptions(params string[] arguments)
    {
        var path = Names.Select(ProgramSearch.Find).FirstOrDefault(found => found is not null);
        Missing.SkipWhen(path is null, "neither Google Chrome nor a Chromium outside of a snap is installed");
        return new LaunchOptions
        {
            ExecutablePath = path,
            // Chromium does not start as root with its sandbox.
            Args = Environment.IsPrivilegedProcess ? ["--no-sandbox", .. arguments] : arguments,
        };
    }

    /// <inheritdoc cref="CreateOptions"/>
    public static async Task<Browser> StartAsync(int width = 1200, int height = 900)
    {
        var options = IsFirefox ? CreateFirefoxOptions() : CreateOptions("--disable-quic");
        options.DefaultViewport = new ViewPortOptions { Width = width, Height = height };
        var browser = await Puppeteer.LaunchAsync(options);
        // In Firefox's first tab the address bar keeps the focus, and no key presses a button.
        var page = IsFirefox ? await browser.NewPageAsync() : (await browser.PagesAsync())[0];
        var started = new Browser(browser, page);
        page.PageError += (_, error) =>
        {
            // Firefox asks for an icon by itself, and then reports that the page's policy forbids it.
            if (!error.Message.Contains("/favicon.ico", StringComparison.Ordinal))
                started.Errors.Enqueue(error.Message);
        };
        page.Console += (_, told) =>
        {
            if (told.Message.Type == ConsoleType.Error)
                started.Errors.Enqueue($"{told.Message.Text} {told.Message.Location?.URL}");
        };
        return started;
    }

    /// <summary>Waits until the page shows a text.</summary>
    public Task WaitForTextAsync(string text) =>
        WaitUntilAsync("text => document.body.innerText.includes(text)", text);

    /// <summary>Waits until a function of the page is true. A failure says what the page shows.</summary>
    public async Task WaitUntilAsync(string function, params object[] arguments)
    {
        try
        {
            await Page.WaitForFunctionAsync(
                function, new WaitForFunctionOptions { Timeout = 30_000 }, arguments);
        }
        catch (WaitTaskTimeoutException)
        {
            Assert.Fail($"waited in vain for {function} {string.Join(", ", arguments)}; the page shows:\n"
                + $"{await TextAsync("body")}\n{string.Join('\n', Errors)}");
        }
    }

    /// <summary>Finds and focuses in one step, because the page can replace the element meanwhile.</summary>
    public Task FocusAsync(string selector) =>
        Page.EvaluateFunctionAsync("selector => document.querySelector(selector).focus()", selector);

    public Task<string> TextAsync(string selector) => Page.EvaluateFunctionAsync<string>(
        "selector => document.querySelector(selector).innerText", selector);

    public async ValueTask DisposeAsync()
    {
        await _browser.CloseAsync();
        await _browser.DisposeAsync();
    }

    private static LaunchOptions CreateFirefoxOptions()
    {
        var path = FirefoxNames.Select(ProgramSearch.Find).FirstOrDefault(found => found is not null);
        Missing.SkipWhen(path is null, "Firefox is not installed");
        return new LaunchOptions
        {
            Browser = SupportedBrowser.Firefox,
            Protocol = ProtocolType.WebdriverBiDi,
            ExecutablePath = path,
        };
    }
}
