using System.Text;
using CsCheck;
using Hyperscale.Det.Shell.Load.Generator.Steps;

namespace Hyperscale.Det.Tests.Shell.Load.Generator;

/// <summary>Files with rows, as spreadsheets and scripts save them.</summary>
public sealed class DataTableTests
{
    private static readonly string[] Pieces =
    [
        "a", "\"", "\"\"", ",", ";", "\n", "\r\n", "\t", "{", "}", "[", "]", ":", "é", "\0", "sep=", "1", " ",
    ];

    [Theory]
    [InlineData("id,name\n1,Ann\n2,Bob\n")]
    [InlineData("id;name\r\n1;Ann\r\n2;Bob")]
    [InlineData("sep=;\r\nid;name\r\n1;Ann\r\n2;Bob\r\n;\r\n")]
    [InlineData("\"id\"\t\"name\"\n\"1\"\t\"Ann\"\n\"2\"\t\"Bob\"\n\n")]
    [InlineData(" id , name \n1,Ann\n2,Bob")]
    [InlineData("{ \"id\": 1, \"name\": \"Ann\" }\n\n{ \"name\": \"Bob\", \"id\": 2 }\n")]
    [InlineData("[{ \"id\": 1, \"name\": \"Ann\" }, { \"id\": 2, \"name\": \"Bob\" }]")]
    public void The_same_rows_are_read_from_each_form(string text)
    {
        foreach (var encoding in (Encoding[])[Encoding.UTF8, Encoding.Unicode, Encoding.BigEndianUnicode])
        {
            var table = DataTable.Read("f", [.. encoding.GetPreamble(), .. encoding.GetBytes(text)]);

            Assert.Equal(["id", "name"], table.Columns);
            Assert.Equal(
                [["1", "Ann"], ["2", "Bob"]], table.Rows.Select(row => row.Select(one => one.Text)));
        }
    }

    [Fact]
    public void A_file_of_Windows_keeps_its_letters()
    {
        var table = DataTable.Read("f", [.. "name\nJos"u8, 0xE9, (byte)'\n', 0x80]);

        Assert.Equal([["José"], ["€"]], table.Rows.Select(row => row.Select(one => one.Text)));
    }

    [Theory]
    [InlineData("id,name\n1,Ann,3\n", "f, line 2: 3 values for 2 columns")]
    [InlineData("id,name\n", "f has no rows")]
    [InlineData("id\n\"a\"b\n", "f, line 2: a quote is not closed or not doubled")]
    [InlineData("{ \"a\": 1 }\n7\n", "f: row 2 is not a JSON object")]
    [InlineData("{ \"a\": ", "f is not valid JSON")]
    public void A_mistake_is_told_with_its_place(string text, string message)
    {
        var fault = Assert.Throws<InvalidDataException>(
            () => DataTable.Read("f", Encoding.UTF8.GetBytes(text)));

        Assert.StartsWith(message, fault.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Letter_case_counts_only_between_columns_with_the_same_letters()
    {
        var table = DataTable.Read("f", "User,user\na,b\n"u8);

        Assert.Equal((1, 0), (table.IndexOf("user"), table.IndexOf("USER")));
        var fault = Assert.Throws<InvalidDataException>(() => table.IndexOf("mail"));
        Assert.Equal("f has no column 'mail'; its columns are User, user", fault.Message);
    }

    [Fact]
    public void Any_text_is_read_or_told() =>
        Gen.Int[0, Pieces.Length - 1].Array[0, 12].Sample(chosen =>
        {
            try
            {
                var table = DataTable.Read(
                    "f", Encoding.UTF8.GetBytes(string.Concat(chosen.Select(i => Pieces[i]))));
                Assert.All(table.Rows, row => Assert.Equal(table.Columns.Count, row.Length));
            }
            catch (InvalidDataException fault)
            {
                Assert.StartsWith("f", fault.Message, StringComparison.Ordinal);
            }
        }, iter: 3000);
}
