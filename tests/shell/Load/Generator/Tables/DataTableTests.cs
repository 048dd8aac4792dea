using System.Text;
using System.Text.Json;
using CsCheck;
using Hyperscale.Det.Shell.Load.Generator.Tables;

namespace Hyperscale.Det.Tests.Shell.Load.Generator.Tables;

/// <summary>Files with rows, as spreadsheets and scripts save them.</summary>
public sealed class DataTableTests
{
    private static readonly string[] Pieces =
    [
        "a", "\"", "\"\"", ",", ";", "\n", "\r\n", "\t", "{", "}", "[", "]", ":", "é", "\0", "sep=", "1", " ",
        "{\"a\":", "\"\\ud83d\"", "Ã©", "\\", "//", "a\n",
    ];

    private static readonly string[] Escapes =
    [
        "\\\\", "\\/", "\\b", "\\f", "\\n", "\\r", "\\t", "\\\"", "\\u0041", "u0041", "é", "b", "😀", "$",
        "\\ud83d\\ude00", "[", " ",
    ];

    [Theory]
    [InlineData("id,name\n1,Ann\n2,Bob\n")]
    [InlineData("id;name\r\n1;Ann\r\n2;Bob")]
    [InlineData("id,name\n1,Ann\n\uFEFF\"2\",Bob\r\n\u001A")]
    [InlineData("Test accounts,\n,\nid,name\n1,Ann\n2,Bob")]
    [InlineData("\"Accounts, 3\" wide, for tests\nas of May\n\nID;Name\n1;Ann\n2;Bob")]
    [InlineData("id;name\r1;Ann\r2;Bob\r")]
    [InlineData("\n \n;\nid;name\n1;Ann\n2;Bob")]
    [InlineData("sep=;\r\nid;name\r\n1;Ann\r\n2;Bob\r\n;\r\n")]
    [InlineData("\"id\"\t\"name\"\n\"1\"\t\"Ann\"\n\"2\"\t\"Bob\"\n\n")]
    [InlineData("id;name;\"a,b,c,d\"\n1;Ann\n2;Bob")]
    [InlineData(" id , name \n1,Ann\n2,Bob")]
    [InlineData("id, name\n1, Ann\n2, \"Bob\"\n")]
    [InlineData("id  | name\n1   | Ann \n2   | Bob\n")]
    [InlineData("{ \"id\": 1, \"name\": \"Ann\" }\n\n{ \"name\": \"Bob\", \"id\": 2 }\n")]
    [InlineData("{\n  \"id\": 1,\n  \"name\": \"Ann\"\n}\n{\n  \"id\": 2,\n  \"n\\u0061me\": \"Bob\"\n}\n")]
    [InlineData("[{ \"id\": 1, \"name\": \"Ann\" }, { \"x\": { \"id\": 3 }, \"id\": 2, \"name\": \"Bob\" }]")]
    public void The_same_rows_are_read_from_each_form(string text)
    {
        Encoding[] encodings = [Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode];
        var marked = encodings.Append(Encoding.UTF32).Select(one => one.GetBytes($"\uFEFF{text}"));
        foreach (var saved in marked.Append(Encoding.UTF8.GetBytes(text)))
        {
            var table = DataTable.Read("f", saved, ["name", "id"]);

            Assert.Equal(["Ann", "1", "Bob", "2"], ListValues(table));
            Assert.Empty(table.Warnings);
        }
    }

    [Theory]
    [InlineData("name\nJosé\n\u0080", "windows-1252", "José|€")]
    [InlineData("name\nÈâàí", "Windows-1251", "Иван")]
    [InlineData("{\"name\":\"é\\u65e5\"}", "latin1", "é日")]
    [InlineData("ï»¿name\nJÃ¼rgen", "windows-1252", "Jürgen")]
    public void A_file_has_the_encoding_of_its_mark_or_else_the_one_that_the_job_names(
        string bytes, string encoding, string values)
    {
        var table = DataTable.Read("f", Encoding.Latin1.GetBytes(bytes), ["name"], encoding);

        Assert.Equal(values.Split('|'), ListValues(table));
        Assert.Empty(table.Warnings);
    }

    [Theory]
    [InlineData("name,town,town\nJürgen, Köln\n")]
    [InlineData("{\"name\":\"Jürgen\",\"town\":\"Köln \\ud83d\",\"\\ud83d\":null}\n")]
    public void A_column_that_the_job_does_not_use_causes_no_warning(string text)
    {
        var table = Read(text, "name");

        Assert.Equal(["Jürgen"], ListValues(table));
        Assert.Empty(table.Warnings);
    }

    [Theory]
    [InlineData("id,name\n1, Ann\n", " Ann", "f has a space before or after name in line 2, and it is sent")]
    [InlineData("id,name\n\n1,Ann\u00A0\n", "Ann\u00A0", "f has a space before or after name in line 3")]
    [InlineData("id,name\n\"1\n\",a\n2\n3", "a||", "f has no value for name in 2 rows, such as line 4")]
    [InlineData("{\"name\":\"a\"}\n\n{\"name\":null}", "a|", "f has no value for name in line 3")]
    [InlineData("{\"name\":\"cut \\ud83d\"}", "cut \uFFFD", "f has a damaged character or a zero byte")]
    [InlineData("name\na\0", "a\0", "f has a damaged character or a zero byte in name in line 2")]
    [InlineData("name,name\na,b", "a", "f has several columns 'name', and the first is used")]
    [InlineData("id,name\n1,a\n\uFEFFid,name", "a|name", "f repeats the names of its columns in line 3")]
    [InlineData("Name\nname\na", "name|a", "f repeats the names of its columns in line 2")]
    public void A_doubtful_value_is_sent_with_a_warning(string text, string values, string warning)
    {
        var table = Read(text, "name");

        Assert.Equal(values.Split('|'), ListValues(table));
        Assert.StartsWith(warning, Assert.Single(table.Warnings), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("id,name\n1,\" A\"\"n \"\n")]
    [InlineData("id, name\n1, \" A\"\"n \"\n")]
    [InlineData("{\"name\":\" A\\\"n \"}")]
    public void Spaces_in_quotes_are_meant(string text)
    {
        var table = Read(text, "name");

        Assert.Equal([" A\"n "], ListValues(table));
        Assert.Empty(table.Warnings);
    }

    [Theory]
    [InlineData("id,name\n1,Ann,3\n", "f, line 2: 3 values for 2 columns")]
    [InlineData("sep=,\nid,name\n\n1,Ann,3\n", "f, line 4: 3 values for 2 columns")]
    [InlineData("Title\n\nid,name\n1,Ann,3\n", "f, line 4: 3 values for 2 columns")]
    [InlineData("id\n1\nRené", "f is not UTF-8 at line 3, column 4; save it as UTF-8 (in Excel: CSV")]
    [InlineData("i\0d\0", "f is UTF-16 without a byte-order mark; save it as UTF-8")]
    [InlineData("id,name\n", "f has no rows")]
    [InlineData("[]", "f has no rows")]
    [InlineData("\u001F\u008B", "f is a workbook or an archive")]
    [InlineData("id\n\"a\"b\n", "f, line 2: a quote is not closed or not doubled")]
    [InlineData("id\n1\n\"a\n2\n3\n", "f, line 3: a quote is not closed or not doubled")]
    [InlineData("{ \"id\": 1 }\n7\n", "f, line 2: the row is no object, so it has no columns")]
    [InlineData("{}\n{}\n{\"id\": NaN}\n{}", "f is not valid JSON at line 3, byte 8: ")]
    [InlineData("id,name\n1, \"a\"", "f, line 2: a space comes before a value in quotes")]
    [InlineData("ID\nid;name\n1;Ann", "f, line 1: this may be a title, because line 2 names the column 'id'")]
    [InlineData("id,\nof May,\nname,id\nAnn,1", "f, line 1: this may be a title, because line 3 names")]
    public void A_mistake_is_told_with_its_place(string bytes, string message)
    {
        var fault = Assert.Throws<InvalidDataException>(
            () => DataTable.Read("f", Encoding.Latin1.GetBytes(bytes), ["id"]));

        Assert.StartsWith(message, fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_value_in_quotes_is_not_taken_for_a_header() =>
        Assert.Equal(["tag,new", "a"], ListValues(Read("tag\n\"tag,new\"\na", "tag")));

    [Fact]
    public void Letter_case_counts_only_between_columns_with_the_same_letters()
    {
        Assert.Equal(["b", "a"], ListValues(Read("User,user\na,b\n", "user", "USER")));
        var fault = Assert.Throws<InvalidDataException>(() => Read("User,user\na,b\n", "mail"));
        Assert.Equal("f has no column 'mail'; its columns are User, user", fault.Message);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Memory_follows_the_size_of_a_file_with_many_columns(bool isJson)
    {
        var numbers = Enumerable.Range(0, 3000).ToList();
        var saved = Encoding.UTF8.GetBytes(isJson
            ? string.Concat(numbers.Select(i => $"{{\"id\":1,\"key{i}\":2}}\n"))
            : $"id,{string.Join(',', numbers)}\n{string.Join('\n', numbers)}");
        var before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Equal(3000, DataTable.Read("f", saved, ["id"]).Rows.Count);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 100 * saved.Length);
    }

    [Fact]
    public void A_string_is_read_as_the_framework_reads_it() =>
        Pick(Escapes).Array[1, 8].Sample(pieces =>
        {
            var row = $"{{\"a\":\"{string.Concat(pieces)}\"}}";

            Assert.Equal(JsonElement.Parse(row).GetProperty("a").GetString(), Read(row, "a").Rows[0][0].Text);
        });

    [Fact]
    public void Any_bytes_are_read_or_told() =>
        Pick(Pieces).Array[0, 12].Sample(pieces =>
        {
            try
            {
                var table = DataTable.Read("f", Encoding.Latin1.GetBytes(string.Concat(pieces)), ["a"]);
                Assert.All(table.Rows, row => Assert.NotNull(Assert.Single(row).Text));
            }
            catch (InvalidDataException fault)
            {
                Assert.StartsWith("f", fault.Message, StringComparison.Ordinal);
            }
        }, iter: 3000);

    private static Gen<string> Pick(string[] pieces) => Gen.Int[0, pieces.Length - 1].Select(i => pieces[i]);

    private static DataTable Read(string text, params string[] columns) =>
        DataTable.Read("f", Encoding.UTF8.GetBytes(text), columns);

    private static IEnumerable<string> ListValues(DataTable table) =>
        table.Rows.SelectMany(row => row).Select(value => value.Text);
}
