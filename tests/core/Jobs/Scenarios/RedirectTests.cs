using System.Text;
using Hyperscale.Det.Jobs.Scenarios.Http;

namespace Hyperscale.Det.Tests.Core.Jobs.Scenarios;

public sealed class RedirectTests
{
    [Theory]
    [InlineData("c", null, "/a/c")]
    [InlineData("#top", null, "/a/b?q=/1")]
    [InlineData("?r", null, "/a/b?r")]
    [InlineData("../../%41/.", null, "/%41/")]
    [InlineData("http:c", null, "/a/c")]
    [InlineData("https:b.test", "https://b.test", "/")]
    [InlineData("//bücher.test:81?ü", "http://bücher.test:81", "/?%C3%BC")]
    public void A_Location_is_read_against_the_URL_of_its_request(
        string location, string? server, string target) =>
        Assert.Equal(
            new Redirect(server, target), Redirect.Of(Encoding.UTF8.GetBytes(location), false, "/a/b?q=/1"));
}
