using System.Globalization;
using Quorate.Gateway.Backends.Redis;
using Quorate.Gateway.Tests.Hosting;
using Quorate.Logs.Connections;

namespace Quorate.Gateway.Tests.Systems;

/// <summary>Replies are bounded in bytes, whatever the mix of sizes. The keys are written directly.</summary>
[Collection(GuardedFixture.Jobs)]
[Trait("Category", "Slow")]
public sealed class JobReplySizeTests(GuardedFixture gateways)
{
    /// <summary>Redis disconnects a client whose reply exceeds this limit.</summary>
    private const string SmallReplies = "client-output-buffer-limit normal 4mb 0 0";

    [RedisFact]
    public async Task ThePager_ReadsEachType_Completely_WithAndWithoutScripts()
    {
        await using var redis = await RedisServer.StartAsync(SmallReplies, "user reader on >secret ~* +@read +ping");
        await redis.ExecuteAsync("EVAL", """
            for i = 1, 330 do
                local value = i .. string.rep('x', i > 300 and 300000 or 10)
                redis.call('RPUSH', 'list', value) redis.call('ZADD', 'zset', i, value) redis.call('HSET', 'hash', i, value)
                redis.call('SADD', 'set', value) redis.call('XADD', 'stream', '*', 'v', value)
            end
            """, 0);
        RedisRange[] ranges =
        [
            .. SystemKeyTypes.All.Where(type => type != SystemKeyTypes.Text).Select(type => RedisRange.Of(type, type, "0", 1000)),
            new(RedisRange.ListFromEnd, "list", "0", 1000), new("XREVRANGE", "stream", "+", 1000),
            new("ZRANGEBYSCORE", "zset", "0", 1000),
        ];
        foreach (var user in new[] { "", "reader:secret@" })
        {
            var address = ConnectionString.Parse($"redis://{user}{redis.Address}");
            using var servers = new RedisServers(address, GatewayTime.CreateBudget());
            foreach (var range in ranges)
            {
                var names = new List<string>();
                for (var next = range.From; next is not null;)
                {
                    var page = await servers.Pager.ReadAsync(redis.Address, range with { From = next });
                    names.AddRange(page.Rows.Select(row => $"{row[0]}".TrimEnd('x')));
                    next = page.Next;
                }

                Assert.Equal((range.Command, 330, 330), (range.Command, names.Count, names.Distinct().Count()));
            }
        }
    }

    [RedisFact]
    public async Task LargeJobsBehindSmallOnes_AreListedCheaply_AndSearchedPreviewedAndDownloadedInSmallReplies()
    {
        await using var redis = await RedisServer.StartAsync(SmallReplies);
        await redis.ExecuteAsync("EVAL", """
            redis.call('SADD', 'queues', 'mail')
            redis.call('HSET', 'bull:mail:meta', 'version', 'bullmq:6.9.0')
            for i = 1, 180 do
                local data = '[{"a":["b"],"c":"' .. string.rep('x', i <= 30 and 500000 or 10) .. '"}]'
                redis.call('LPUSH', 'queue:mail', '{"args":' .. data .. ',"class":"Send","jid":"j' .. i .. '","queue":"mail"}')
                redis.call('HSET', 'bull:mail:j' .. i, 'name', 'send', 'data', data, 'returnvalue', data)
                redis.call('LPUSH', 'bull:mail:wait', 'j' .. i)
            end
            """, 0);
        await using var sidekiq = await AttachedQueue.AddAsync(gateways, "sidekiq:mail", [redis]);
        foreach (var queue in new[] { sidekiq, new(gateways.Admin, sidekiq.System, "bull:mail") })
        {
            await queue.RowAsync(jobs => jobs.Ready == 180);
            var before = await SentBytesAsync(redis);
            var page = await queue.ListAsync(JobStates.Ready, limit: 30);

            Assert.InRange(await SentBytesAsync(redis) - before, 1, 2 << 20);
            Assert.Equal(Enumerable.Range(1, 30).Select(number => ($"j{number}", 500_020L, true)), page.Items.Select(job => (job.Id, job.Bytes, job.IsTruncated)));
            Assert.StartsWith("[{\"a\":", page.Items[0].Arguments.GetString());

            var request = new SystemActionRequest { All = true, State = JobStates.Ready, Text = "xxx" };
            var preview = await queue.PreviewAsync(SystemActions.DeleteJobs, request);
            Assert.Equal((30 * 500_020L) + (150 * 30), (await queue.ExportAsync(request, preview)).Sum(job => job.Bytes));
            Assert.Equal(180, (await queue.ActAsync(SystemActions.DeleteJobs, request, preview))!.Changed);
        }
    }

    private static async Task<long> SentBytesAsync(RedisServer redis) => long.Parse(
        (await redis.SayAsync("INFO stats")).Split("total_net_output_bytes:")[1].Split('\n')[0], CultureInfo.InvariantCulture);
}
