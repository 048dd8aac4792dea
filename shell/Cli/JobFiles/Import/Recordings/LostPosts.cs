using System.Net;

namespace Hyperscale.Det.Shell.Cli.JobFiles.Import.Recordings;

/// <summary>Restores a form that Safari has recorded as a GET of the page that it redirects to.</summary>
internal static class LostPosts
{
    /// <summary>Where the form was posted; null unless the page has exactly one such place.</summary>
    /// <param name="page">The last one before the entry.</param>
    public static RecordedUrl? FindAction(HarEntry entry, RecordedStep? page)
    {
        if (page?.Page is not { Forms: var forms }) return null;

        var names = entry.Request["postData"]["text"].Text!.Split('&')
            .Select(field => WebUtility.UrlDecode(field.Split('=')[0])).ToList();
        var actions = forms.Where(form => form.IsPosted && names.TrueForAll(form.Names.Contains))
            .Select(form => page.Exchange.Last.PageUrl.Resolve(form.Action)).Distinct().ToList();
        return actions is [{ } action] ? RecordedUrl.Parse(action.ToString()) : null;
    }
}
