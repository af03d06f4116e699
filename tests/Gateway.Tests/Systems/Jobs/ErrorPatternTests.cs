using Quorate.Common.Problems;
using Quorate.Gateway.Backends.Redis.Jobs.Browsing;

namespace Quorate.Gateway.Tests.Systems;

public sealed class ErrorPatternTests
{
    [Theory]
    [InlineData("SMTP 421 for customer-1079@shop.example: try again in 3237 s", "SMTP <*> for <*>: try again in <*> s")]
    [InlineData("No mailbox 'ann.lee+news@example.org'.\n    at send (mail.js:1:2)", "No mailbox '<*>'.")]
    [InlineData("Order abcdefab-cdef-4bcd-abcd-abcdefabcdef, commit deadbeef, at 0x7f3a", "Order <*>, commit <*>, at <*>")]
    [InlineData("No such customer: cus_NffrFeUfNVxHib or cus_9s6XKzkNRiz8i3", "No such customer: <*> or <*>")]
    [InlineData("connect ECONNREFUSED 10.0.3.17:5432", "connect ECONNREFUSED <*>")]
    [InlineData("connect ECONNREFUSED [fe80::a:beef]:5432", "connect ECONNREFUSED <*>")]
    [InlineData("connect ECONNREFUSED ::1:5432", "connect ECONNREFUSED <*>")]
    [InlineData("connect ECONNREFUSED redis:6379", "connect ECONNREFUSED <*>")]
    [InlineData("getaddrinfo ENOTFOUND mail.acme.com", "getaddrinfo ENOTFOUND <*>")]
    [InlineData("GET https://api.acme.com/users/ann?x=y: timed out after 1,500.5ms", "GET <*>: timed out after <*>")]
    [InlineData("Balance -12.50 at 2026-05-01T12:30:00.123Z for ids [1, 2, 3]", "Balance <*> at <*> for ids [<*>]")]
    [InlineData("订单12345不存在", "订单<*>不存在")]
    [InlineData(
        "Aws::S3::Errors::NoSuchKey: Base64Error in java.io.File", "Aws::S3::Errors::NoSuchKey: Base64Error in java.io.File")]
    [InlineData("KeyError: 'user.name' in send_invoice", "KeyError: 'user.name' in send_invoice")]
    [InlineData("[\n  {\n    \"code\": \"too_big\",\n    \"max\": 5\n  }\n]", "[ { \"code\": \"too_big\", \"max\": <*> } ]")]
    [InlineData(null, "")]
    public void Pattern_MasksNumbersIdsAndAddresses_AndKeepsTheCause(string? error, string pattern) =>
        Assert.Equal(pattern, ErrorPattern.Of(error));

    [Fact]
    public void CommonPattern_MasksOnlyWhatHasDiffered()
    {
        const string First = "SMTP 421 for customer-1@example.org at 10.0.0.1:25 (attempt 1)";
        var differing = new HashSet<int>();

        ErrorPattern.Common(First, "SMTP 421 for customer-1@example.org at 10.0.0.1:25 (attempt 2)", differing);

        Assert.Equal(
            "SMTP 421 for <*> at 10.0.0.1:25 (attempt <*>)",
            ErrorPattern.Common(First, "SMTP 421 for customer-22@example.org at 10.0.0.1:25 (attempt 1)", differing));
    }
}
