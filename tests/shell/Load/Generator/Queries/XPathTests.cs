namespace Hyperscale.Det.Tests.Shell.Load.Generator.Queries;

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
    [InlineData("count(//Order) > 2", "[false]")]
    [InlineData("//s:Order", "none")]
    [InlineData("count(//soap:*)", "[4]")]
    [InlineData("/Envelope/child::Body/Order[1]", """["Köln"]""")]
    [InlineData("count(//Envelope[Body and not(Fault) or Head]) div 1", "[1]")]
    [InlineData("//Order[@id or attribute::id or text()='Body']", "none")]
    [InlineData("/child::soap:Envelope//shop:Order[2][. != 'a:b']/@x:id", """["2"]""")]
    public void Names_have_the_prefixes_of_the_body(string path, string found)
    {
        var step = OneStep.Scenario($$"""extract: { a: { xpath: "{{path}}", match: all, default: none } }""");

        Assert.Equal(found, OneStep.Judge(step, Envelope)[0].Actual);
    }

    [Theory]
    [InlineData("xpath: 'count(//Order)'", true)]
    [InlineData("xpath: 'count(//Refund)'", false)]
    [InlineData("xpath: 'count(//Refund)', is: 0", true)]
    [InlineData("xpath: 'boolean(//Refund)'", false)]
    [InlineData("xpath: 'boolean(//Refund)', is: false", true)]
    [InlineData("xpath: '//soap:Body', not: true", false)]
    [InlineData("xpath: '//Body', not: true", false)]
    public void A_check_that_compares_nothing_asks_for_a_node(string check, bool holds) => Assert.Equal(
        holds, OneStep.Judge(OneStep.Scenario($"check: {{ a: {{ {check} }} }}"), Envelope)[0].Holds);

    [Theory]
    [InlineData("/a/n * /a/div", "[8]")]
    [InlineData("count(/a[n * n = 16 and n div ./div = 2 and 6 - n = 2 and n mod 3 = 1])", "[1]")]
    public void A_name_after_an_operator_finds_any_prefix(string path, string found)
    {
        var step = OneStep.Scenario($$"""extract: { a: { xpath: "{{path}}", match: all } }""");

        var rule = OneStep.Judge(step, """<a xmlns:m="urn:m"><m:n>4</m:n><m:div>2</m:div></a>""");

        Assert.Equal(found, rule[0].Actual);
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
