namespace Hyperscale.Det.Tests.Shell.Generator.Queries;

public sealed class XPathTests
{
    private const string Envelope = """
        <?xml version="1.0" encoding="ISO-8859-1"?>
        <s:Envelope xmlns:s="urn:soap"><s:Body xmlns="urn:shop">
          <Order s:id="1" xml:lang="de"> Köln </Order><Order s:id="2"><![CDATA[a<b]]></Order>
        </s:Body></s:Envelope>
        """;

    [Theory]
    [InlineData("/s:Envelope/s:Body/Order", """["Köln","a<b"]""")]
    [InlineData("//Order[@xml:lang='de']/@s:id", """["1"]""")]
    [InlineData("//*[local-name()='Order'][${vu + 0}]", """["Köln"]""")]
    [InlineData("count(//Order)", "[2]")]
    [InlineData("count(//Order) > 2", "none")]
    [InlineData("//other:Order", "none")]
    public void Names_have_the_prefixes_of_the_body(string path, string found)
    {
        var step = OneStep.Scenario($$"""extract: { a: { xpath: "{{path}}", match: all, default: none } }""");

        Assert.Equal(found, OneStep.Judge(step, Envelope)[0].Actual);
    }

    [Fact]
    public void No_entity_of_a_DTD_is_read()
    {
        var rule = OneStep.Judge(
            OneStep.Scenario("extract: { a: { xpath: /a } }"),
            """<!DOCTYPE a [<!ENTITY e "x">]><a>&e;</a>""");

        Assert.Contains("not well-formed XML", rule[0].Actual, StringComparison.Ordinal);
    }
}
