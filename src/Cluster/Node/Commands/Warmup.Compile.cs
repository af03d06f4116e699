using System.Net.Sockets;
using System.Reflection;
using System.Runtime.CompilerServices;
using Quorate.Node.Clients;
using Quorate.Node.Diagnostics;
using Quorate.Node.Hosting;
using Quorate.Node.Transport;

namespace Quorate.Node.Commands;

/// <summary>The parts of a failover that need sockets and threads. They are compiled without being run.</summary>
internal static partial class Warmup
{
    private const BindingFlags Declared =
        BindingFlags.DeclaredOnly | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    public static void CompileFailover()
    {
        Type[] types =
        [
            typeof(RaftHost), typeof(Applier), typeof(QuorateNode), typeof(PeerBook), typeof(MemberProgress), typeof(ClientSession), typeof(ClientOutput),
            typeof(TcpTransport), typeof(TransportHandlers), typeof(InboundPeer), typeof(PeerConnection), typeof(SocketOutput), typeof(Visitors),
            typeof(LinkNews), typeof(FaultNews), typeof(ClientRequest.Follow),
        ];
        Array.ForEach(types, Compile);
        try
        {
            throw new EndOfStreamException("warm-up", new SocketException((int)SocketError.ConnectionReset));
        }
        catch (IOException error)
        {
            // The first exception of a process costs milliseconds, and a lost connection raises several.
            new FaultNews().IsNews(error.ReasonOf());
            TransportLog.LinkDown(new PlainLogger(null), Ids[0], Ids[1], new IPEndPoint(IPAddress.Loopback, 1), error.ReasonOf());
        }
    }

    private static void Compile(Type type)
    {
        if (type.ContainsGenericParameters || type.IsSubclassOf(typeof(Delegate)))
        {
            return;
        }

        foreach (var method in type.GetMethods(Declared).Concat<MethodBase>(type.GetConstructors(Declared)))
        {
            // The printing, hashing and comparing members of records are never used here, and are the largest.
            var isUnused = method.Name is "ToString" or "PrintMembers" or "GetHashCode" or "Equals" or "Deconstruct";
            if (!isUnused && !method.IsAbstract && !method.ContainsGenericParameters)
            {
                RuntimeHelpers.PrepareMethod(method.MethodHandle);
            }
        }

        Array.ForEach(type.GetNestedTypes(Declared), Compile);
    }
}
