using Quorate.Gateway.Records;
using Quorate.Gateway.Timeline;

namespace Quorate.Gateway.Live;

// The public constructor names a type of the top layer, so it is declared here, outside the layers.
public sealed partial class ChangeFeed
{
    public ChangeFeed(
        ClusterClient cluster, IEnumerable<ITopic> topics, IEnumerable<IStateFollower> followers, IEnumerable<NoticeSource> notices, TimelineStore timeline)
        : this(cluster, topics, followers, notices, (ITimeline)timeline)
    {
    }
}
