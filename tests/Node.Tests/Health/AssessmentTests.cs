using Quorate.Contracts;
using Quorate.Node.Health;
using static Quorate.Contracts.NodeConditions;

namespace Quorate.Node.Tests.Health;

public sealed class AssessmentTests
{
    private readonly ScriptedCluster _cluster = new() { Writes = 10 };

    public AssessmentTests() => _cluster.Run(1);

    [Fact]
    public void Node_that_responds_but_hears_no_peer_is_partitioned_since_its_last_contact()
    {
        var cutAt = _cluster.Now;
        _cluster.Isolate("n2");

        Assert.Equal([Healthy, Partitioned], _cluster.Run(30));
        Assert.Equal(cutAt, _cluster["n2"].Since);
        Assert.Equal(StopEffects.WritesStop, _cluster.IfStopped("n3"));
    }

    [Fact]
    public void Node_whose_leader_applies_instead_of_reading_is_not_partitioned()
    {
        _cluster.Applied["n1"] = _cluster.Positions["n1"];
        _cluster.Cut("n2", "n1");

        Assert.DoesNotContain(Partitioned, _cluster.Run(30));
        Assert.Equal(Behind, _cluster["n1"].Condition);
    }

    [Fact]
    public void Node_that_a_peer_still_hears_is_never_down()
    {
        _cluster.Silent.Add("n2");
        _cluster.Cut("n2", "n1");

        Assert.Equal([Healthy, NotReachable], _cluster.Run(30));
        Assert.False(_cluster["n2"].CanTakeOver);

        _cluster.Cut("n2", "n3");
        Assert.Equal([NotReachable, Down], _cluster.Run(3));
    }

    [Fact]
    public void Node_that_has_shut_down_stays_down_while_older_reports_still_name_it()
    {
        _cluster.Ending.Add("n2");
        Assert.Equal([Down], _cluster.Run(0.1));

        _cluster.Silent.Add("n2");

        Assert.Equal([Down], _cluster.Run(0.5));
    }

    [Fact]
    public void Gateway_that_reaches_no_node_calls_none_down_and_no_link_up()
    {
        _cluster.Silent.UnionWith(["n1", "n2", "n3"]);

        Assert.Equal([Healthy, NotReachable], _cluster.Run(30));
        Assert.All(_cluster.Assessment.Links, link => Assert.Equal(LinkQuality.Unmeasured, link.Quality));
    }

    [Fact]
    public void Leader_that_only_its_followers_reach_still_leads()
    {
        _cluster.Silent.Add("n1");

        _cluster.Run(0.1);
        Assert.Equal("n1", _cluster.Assessment.UnreachableLeader?.Value);
        Assert.Equal([Healthy], _cluster.Run(30));
        Assert.Equal("n1", _cluster.Assessment.UnreachableLeader?.Value);

        _cluster.Silent.Clear();
        Assert.Equal([Healthy], _cluster.Run(3, watched: "n1"));
    }

    [Fact]
    public void One_way_cut_between_followers_endangers_only_the_next_election()
    {
        _cluster.Cut("n2", "n3");

        Assert.Equal([Healthy], _cluster.Run(3));
        Assert.Equal(LinkQuality.Down, _cluster.Link("n2", "n3"));
        Assert.Equal(LinkQuality.Up, _cluster.Link("n3", "n2"));
        Assert.Equal(StopEffects.WritesStop, _cluster.IfStopped("n1"));
        Assert.Equal(StopEffects.WritesContinue, _cluster.IfStopped("n2"));
        Assert.Equal(0, _cluster.Assessment.Outlook().Margin);
    }

    [Fact]
    public void Follower_that_receives_less_than_is_written_stays_behind_and_is_no_spare()
    {
        _cluster.Rates["n2"] = 4;

        Assert.Equal([Healthy, Behind], _cluster.Run(120));
        Assert.Equal(120 * 10 * 6, _cluster["n2"].Lag.Entries);
        Assert.Equal(StopEffects.WritesStop, _cluster.IfStopped("n3"));
    }

    [Theory]
    [InlineData(0.5, Behind)]
    [InlineData(5, Healthy)]
    public void Follower_that_stalls_for_a_moment_is_behind_only_if_that_recurs_at_once(double pause, string expected)
    {
        List<string> conditions = [];
        for (var round = 0; round < 10; round++)
        {
            _cluster.Rates["n2"] = 0;
            conditions.AddRange(_cluster.Run(1.5));
            _cluster.Rates.Clear();
            conditions.AddRange(_cluster.Run(pause));
        }

        Assert.Equal([expected], conditions.SkipWhile(condition => condition != expected).Distinct());
    }

    [Fact]
    public void Follower_that_gains_after_an_absence_is_catching_up_until_it_is_healthy()
    {
        Kill("n2");
        _cluster.Run(60);

        Restart("n2");
        _cluster.Rates["n2"] = 15;

        Assert.Equal([CatchingUp], _cluster.Run(100));
        Assert.False(_cluster["n2"].CanTakeOver);
        Assert.Equal([CatchingUp, Healthy], _cluster.Run(30));
        Assert.Equal(1, _cluster.Assessment.Outlook().Margin);
    }

    [Fact]
    public void Backlog_that_shrinks_in_bytes_is_a_catch_up_although_its_entries_grow()
    {
        _cluster.LastLargeEntry = 1000;
        Kill("n2");
        _cluster.Run(10);

        Restart("n2");
        _cluster.Rates["n2"] = 1;

        Assert.Equal([CatchingUp], _cluster.Run(80));
        Assert.Equal([CatchingUp, Behind], _cluster.Run(40));
    }

    [Fact]
    public void Catch_up_that_does_not_advance_becomes_behind()
    {
        Kill("n2");
        _cluster.Run(10);

        Restart("n2");
        _cluster.Rates["n2"] = 0;

        Assert.Equal([CatchingUp, Behind], _cluster.Run(60));
    }

    [Fact]
    public void Link_that_fails_again_and_again_changes_the_condition_three_times_and_then_no_more()
    {
        List<string> conditions = [];
        for (var round = 0; round < 20; round++)
        {
            _cluster.Isolate("n2");
            conditions.AddRange(_cluster.Run(4));
            _cluster.Heal();
            conditions.AddRange(_cluster.Run(4));
        }

        var changes = conditions.Where((condition, index) => index == 0 || conditions[index - 1] != condition);
        Assert.Equal([Healthy, Partitioned, Healthy, Partitioned], changes);
    }

    [Fact]
    public void Nodes_that_end_an_outage_are_healthy_at_once()
    {
        _cluster.Writes = 0;
        _cluster.Isolate("n1");
        _cluster.Isolate("n2");
        Assert.Equal(Partitioned, _cluster.Run(5)[^1]);
        Assert.Null(_cluster.Assessment.Leader);

        _cluster.Heal();

        Assert.Equal([Healthy], _cluster.Run(0.1));
        Assert.Equal(3, _cluster.Assessment.Outlook().Able.Count);
    }

    [Fact]
    public void Partition_is_not_dated_by_a_link_that_the_node_did_not_need()
    {
        _cluster.Cut("n2", "n3");
        _cluster.Run(60);
        var killedAt = _cluster.Now;

        Kill("n1");

        Assert.Equal(Partitioned, _cluster.Run(5)[^1]);
        Assert.InRange(_cluster["n2"].Since, killedAt, _cluster.Now);
    }

    [Fact]
    public void Node_that_was_dead_before_the_gateway_started_has_no_status()
    {
        var cluster = new ScriptedCluster();
        cluster.Silent.Add("n2");
        cluster.Isolate("n2");

        Assert.Equal(Down, cluster.Run(3)[^1]);
        Assert.Null(cluster["n2"].LastStatus);
    }

    [Theory]
    [InlineData("", 2, StopEffects.Election)]
    [InlineData("23", 1, StopEffects.Election)]
    [InlineData("23 45", 1, StopEffects.Election)]
    [InlineData("24 25 35 45", 0, StopEffects.NeedsLeader)]
    [InlineData("24 25 34 35", 0, StopEffects.WritesStop)]
    public void Tolerance_of_five_nodes_depends_on_the_links_between_the_followers(
        string cuts, int tolerance, string ifLeaderStops)
    {
        var cluster = new ScriptedCluster(5);
        foreach (var cut in cuts.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            cluster.Cut($"n{cut[0]}", $"n{cut[1]}");
        }

        cluster.Run(3);

        Assert.Equal(tolerance, cluster.Assessment.Outlook().Margin);
        Assert.Equal(ifLeaderStops, cluster.IfStopped("n1"));
    }

    private void Kill(string id)
    {
        _cluster.Silent.Add(id);
        _cluster.Isolate(id);
    }

    private void Restart(string id)
    {
        _cluster.Silent.Remove(id);
        _cluster.Heal();
    }
}
