using Hyperscale.Det.Jobs.Scenarios;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Queries;

public sealed class XmlRuleTests
{
    private const string Envelope = """

        <?xml version="1.0" encoding="ISO-8859-1"?>
        <s:Envelope xmlns:s="urn:s" xmlns:m="urn:m"><s:Body xmlns="urn:shop">
          <Note/><Title><![CDATA[a <b>  &]]></Title><Link>/1?a&amp;b&#233;</Link>
          <ID>upper</ID><id>lower</id><m:id>prefixed</m:id>
          <item id="a" itemId="1" m:ref="x"> <n>1</n> <n>2</n> </item>
          <item itemid="2"><n>3</n></item>
        </s:Body></s:Envelope>
        """;

    [Theory]
    [InlineData("css: Title", "a <b>  &")]
    [InlineData("css: Link", "/1?a&bé")]
    [InlineData("css: link", "/1?a&bé")]
    [InlineData("css: Note", "")]
    [InlineData("css: ID", "upper")]
    [InlineData("css: id, match: all", """["lower","prefixed"]""")]
    [InlineData("css: 'm|id'", "prefixed")]
    [InlineData(@"css: 's\:Body > m\:id'", "prefixed")]
    [InlineData("css: 'Envelope:root > *|Body > item'", "1 2")]
    [InlineData("css: 'item:nth-of-type(2n) n'", "3")]
    [InlineData("css: '#a n:not(n:first-child)'", "2")]
    [InlineData("css: 'item[itemid=\"${two}\"]'", "3")]
    [InlineData("css: 'item[m|ref=x]', attribute: itemId", "1")]
    [InlineData("css: item, attribute: itemid, match: all", """["2"]""")]
    [InlineData("css: item, attribute: ref", "x")]
    [InlineData("css: item, attribute: 'm:ref'", "x")]
    [InlineData("css: 's|id', default: none", "none")]
    public void An_extract_reads_xml_as_xml(string extract, string value)
    {
        var rule = Extract(extract, Envelope, "Application/SOAP+XML; charset=utf-8");

        Assert.Equal((true, value), (rule.Holds, rule.Actual));
    }

    [Theory]
    [InlineData("text/xml", "<div><link>a</link></div>", "a")]
    [InlineData(null, "<message><link>a</link></message>", "a")]
    [InlineData("text/plain", "<?xml version='1.0'?><div><link>a</link></div>", "a")]
    [InlineData("text/xml", "<!DOCTYPE r SYSTEM 'r.dtd'><r><link>a</link></r>", "a")]
    [InlineData("text/html", "<message><link>a</link></message>", "")]
    [InlineData(null, "<div><link>a</link></div>", "")]
    [InlineData("application/xhtml+xml", "<html>&nbsp;<link/></html>", "")]
    public void The_type_or_else_the_first_element_tells_xml_from_html(string? type, string body, string text)
    {
        var rule = Extract("css: link", body, type);

        Assert.Equal((true, text), (rule.Holds, rule.Actual));
    }

    [Theory]
    [InlineData("<a><b></a>")]
    [InlineData("")]
    [InlineData("<!DOCTYPE a [<!ENTITY e 'text'>]><a>&e;</a>")]
    [InlineData("<!DOCTYPE a [<!ENTITY e SYSTEM 'e.txt'>]><a>&e;</a>")]
    public void Damaged_xml_and_entities_of_a_dtd_fail_with_the_reason(string body) =>
        Assert.Contains("not well-formed XML", Extract("css: a", body, "text/xml").Actual);

    [Fact]
    public void Deep_xml_is_refused() => Assert.Contains(
        "levels", Extract("css: a", string.Concat(Enumerable.Repeat("<a>", 9999)), "text/xml").Actual);

    private static RuleOutcome Extract(string extract, string body, string? type) =>
        OneStep.Judge(OneStep.Scenario($"extract: {{ a: {{ {extract} }} }}"), body, type: type)[0];
}
