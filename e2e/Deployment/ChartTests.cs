using System.Collections.Concurrent;
using System.Net;
using System.Text.RegularExpressions;
using k8s.Models;

namespace Quorate.EndToEnd.Deployment;

public sealed class ChartTests
{
    [HelmFact]
    public async Task Chart_lints_andKeepsAQuorumThroughStartsAndDrains()
    {
        await LocalServer.RunAsync("helm", "lint", "--strict", Chart.Folder);
        var chart = await Chart.RenderAsync("nodes.replicas=5");
        var nodes = chart.Nodes().Spec;
        var (labels, node) = (nodes.Template.Metadata.Labels, nodes.Template.Spec.Containers.Single());
        var headless = chart.OfType<V1Service>().Single(service => service.Name() == nodes.ServiceName).Spec;
        var budget = chart.OfType<V1PodDisruptionBudget>().Single(each => each.Name() == nodes.ServiceName).Spec;

        Assert.Equal(("Parallel", "None", true, "1"), (nodes.PodManagementPolicy, headless.ClusterIP, headless.PublishNotReadyAddresses, budget.MaxUnavailable.Value));
        Assert.Equal(labels, headless.Selector);
        Assert.Equal(labels, budget.Selector.MatchLabels);
        Assert.Equal(labels, nodes.Template.Spec.Affinity.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution.Single().LabelSelector.MatchLabels);
        Assert.Equal(5, node.Args.Single(argument => argument.StartsWith("--peers")).Split(',').Length);
        Assert.Equal($"quorate/node:{typeof(Routes).Assembly.GetName().Version!.ToString(3)}", node.Image);
        Assert.DoesNotContain(node.VolumeMounts, mount => mount.Name == "authority");
    }

    [HelmFact]
    public async Task Gateways_keepTheirDataOnVolumes_alsoWithTheValuesOfAnEarlierChart()
    {
        var chart = await Chart.RenderAsync("gateways.storage=null,gateways.storageClass=null,nodes.storageClass=fast");
        var gateways = chart.Gateways().Spec;
        var claim = gateways.VolumeClaimTemplates.Single();
        var container = gateways.Template.Spec.Containers.Single();

        Assert.Contains("--data=/data/gateway", container.Args);
        Assert.Equal(claim.Name(), container.VolumeMounts.Single(mount => mount.MountPath == "/data").Name);
        Assert.DoesNotContain(gateways.Template.Spec.Volumes, volume => volume.Name == claim.Name());
        Assert.Equal(("5Gi", "fast"), ($"{claim.Spec.Resources.Requests["storage"]}", claim.Spec.StorageClassName));
    }

    [HelmFact]
    public async Task CommandsOfTheManual_render() => Assert.Matches("registry.example.org/quorate/node.*kind: CronJob", await Terminal.RunAsync(gateway: null, script: $"""
        cd '{Paths.Repository}'
        grep -hE '^helm (install|upgrade .*backup.enabled)' docs/operations/kubernetes.md docs/operations/console-recipe.md |
          sed -E 's/ --reuse-values//; s/^helm (install|upgrade)/helm template/' | sh -e
        """));

    [HelmFact]
    public async Task Values_thatAreWrong_areNamed()
    {
        foreach (var (values, named) in ((string, string)[])
            [("nodes.replicas=2", "replicas"), ("nodes.replcas=3", "replcas"), ("nodes.storage=much", "storage"), ("backup.enabled=true", "backup.s3"), ("backup.enabled=true,backup.claim=c", "QUORATE_TOKEN")])
        {
            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => Chart.RenderAsync(values));
            Assert.Contains(named, refusal.Message.Split("Error:")[1]);
        }
    }

    [HelmFact]
    [Trait("Category", "Slow")]
    public async Task Values_thatContradictEachOther_areNamed()
    {
        (string Values, string Named)[] cases =
        [
            ("ingress.enabled=true", "gateways.publicUrl"),
            ("ingress.enabled=true,gateways.publicUrl=https://10.1.2.3:8443", "host name"),
            ("gateways.publicUrl=console.example.org", "publicUrl"),
            ("gateways.publicUrl=https://example.org,gateways.settings.Alerts__ConsoleUrl=https://other.example.org", "Alerts__ConsoleUrl"),
            ("gateways.extraVolumes[0].name=tls", "already in use"),
            ("nodes.extraVolumeMounts[0].name=missing,nodes.extraVolumeMounts[0].mountPath=/m", "nodes.extraVolumeMounts"),
            ("serviceAccount.annotations.role=reader", "serviceAccount.create"),
            (@"nodes.podLabels.app\.kubernetes\.io/name=other", "podLabels"),
            ("image.node.digest=latest", "digest"),
            ("httpRoute.enabled=true,gateways.publicUrl=https://example.org", "httpRoute.parentRefs"),
            ("recovery.backup=latest", "recovery.id"),
            ("recovery.id=1,recovery.backup=latest,recovery.survivor=quorate-0", "only one"),
            ("recovery.id=1,recovery.backup=latest", "nodes are stopped"),
            ("existingSecret=own,rotateCa=trust", "existingSecret"),
        ];
        foreach (var (values, named) in cases)
        {
            var refusal = await Assert.ThrowsAsync<InvalidOperationException>(() => Chart.RenderAsync(values));
            Assert.Contains(named, refusal.Message.Split("Error:")[1]);
        }
    }

    [HelmFact]
    public async Task Pods_haveTheirVolumesAnnotationsAccountAndPriority()
    {
        var chart = await Chart.RenderAsync(
        [
            "serviceAccount.create=true,serviceAccount.annotations.role=reader,gateways.serviceAnnotations.of=service",
            .. ((string[])["nodes", "gateways"]).Select(part =>
                $"{part}.priorityClassName={part},{part}.annotations.of={part},{part}.podAnnotations.pod={part},"
                + $"{part}.extraVolumes[0].name=ca,{part}.extraVolumes[0].secret.secretName={part},"
                + $"{part}.extraVolumeMounts[0].name=ca,{part}.extraVolumeMounts[0].mountPath=/{part}"),
        ]);
        var (nodes, gateways, account) = (chart.Nodes(), chart.Gateways(), chart.One<V1ServiceAccount>());

        Check("nodes", nodes.Metadata, nodes.Spec.Template);
        Check("gateways", gateways.Metadata, gateways.Spec.Template);
        Assert.Equal("reader", account.GetAnnotation("role"));
        Assert.Equal("service", chart.OfType<V1Service>().Single(service => service.Name() == "quorate").GetAnnotation("of"));

        // The hook runs before an upgrade creates the account.
        Assert.All(chart.OfType<V1Job>(), hook => Assert.Null(hook.Spec.Template.Spec.ServiceAccountName));

        void Check(string part, V1ObjectMeta workload, V1PodTemplateSpec pod)
        {
            Assert.Equal((part, part, part), (workload.Annotations["of"], pod.Metadata.Annotations["pod"], pod.Spec.PriorityClassName));
            Assert.Equal(account.Name(), pod.Spec.ServiceAccountName);
            Assert.Equal(part, pod.Spec.Volumes.Single(volume => volume.Name == "ca").Secret.SecretName);
            Assert.Equal($"/{part}", pod.Spec.Containers.Single().VolumeMounts.Single(mount => mount.Name == "ca").MountPath);
        }
    }

    [HelmFact]
    public async Task EveryPod_hasTheLabelsTheSecurityContextsAndThePinnedImages()
    {
        var digest = "sha256:" + new string('a', 64);
        var chart = await Chart.RenderAsync(
            "backup.enabled=true,backup.claim=c,backup.secret=s,podLabels.team=all,nodes.podLabels.team=nodes",
            "podSecurityContext.runAsUser=null,podSecurityContext.fsGroup=7,securityContext.readOnlyRootFilesystem=false",
            $"image.registry=registry.example.org,image.repository=tools,image.tag=t,image.node.digest={digest},image.cli.repository=own/cli");
        V1PodTemplateSpec[] pods =
        [
            chart.Nodes().Spec.Template, chart.Gateways().Spec.Template,
            chart.One<V1CronJob>().Spec.JobTemplate.Spec.Template, .. chart.OfType<V1Job>().Select(hook => hook.Spec.Template),
        ];
        var containers = pods.SelectMany(pod => pod.Spec.Containers.Concat(pod.Spec.InitContainers ?? [])).ToList();

        Assert.Equal(["nodes", "all", "all", "all", "all"], pods.Select(pod => pod.Metadata.Labels["team"]));
        Assert.DoesNotContain("team", chart.Nodes().Spec.Selector.MatchLabels.Keys);
        Assert.All(pods, pod => Assert.True(pod.Spec.SecurityContext is { RunAsUser: null, FsGroup: 7, RunAsNonRoot: true }));
        Assert.All(containers, each => Assert.True(each.SecurityContext is { ReadOnlyRootFilesystem: false, AllowPrivilegeEscalation: false }));
        Assert.Equal(
            ["own/cli:t", "tools/gateway:t", $"tools/node:t@{digest}"],
            containers.Select(each => each.Image.Replace("registry.example.org/", "")).Distinct().Order());
    }

    [HelmFact]
    public async Task Settings_overrideTheChartsDefaults()
    {
        var chart = await Chart.RenderAsync("gateways.settings.auth:signInLink=true");
        var gateway = chart.Gateways().Spec.Template.Spec.Containers.Single();

        Assert.Equal(
            ["HOME=/tmp", "Auth__AdminTokenTtl=15m", "auth__signInLink=true"],
            gateway.Env.Select(variable => $"{variable.Name}={variable.Value}"));
    }

    [HelmFact]
    public async Task Jobs_useAnExistingAccount_andTheBackupMountsItsOwnVolumes()
    {
        var chart = await Chart.RenderAsync(
            "serviceAccount.name=existing,backup.enabled=true,backup.s3=s3://b/p,backup.secret=s,backup.podAnnotations.pod=backup",
            "backup.extraVolumes[0].name=ca,backup.extraVolumes[0].secret.secretName=storage",
            "backup.extraVolumeMounts[0].name=ca,backup.extraVolumeMounts[0].mountPath=/storage");
        var backup = chart.One<V1CronJob>().Spec.JobTemplate.Spec.Template;

        Assert.All([backup, .. chart.OfType<V1Job>().Select(hook => hook.Spec.Template)], pod => Assert.Equal("existing", pod.Spec.ServiceAccountName));
        Assert.Equal("backup", backup.Metadata.Annotations["pod"]);
        Assert.Equal("storage", backup.Spec.Volumes.Single(volume => volume.Name == "ca").Secret.SecretName);
        Assert.Equal("/storage", backup.Spec.Containers.Single().VolumeMounts.Single(mount => mount.Name == "ca").MountPath);
    }

    [HelmFact]
    public async Task PublicUrl_isRoutedByTheIngress_andLinkedByNotifications()
    {
        var chart = await Chart.RenderAsync("gateways.publicUrl=https://example.org/ops/,ingress.enabled=true,ingress.tlsSecret=public");
        var ingress = chart.One<V1Ingress>().Spec;
        var path = ingress.Rules.Single().Http.Paths.Single();

        Assert.Equal(("example.org", "public"), (ingress.Rules[0].Host, ingress.Tls.Single().SecretName));
        Assert.Equal(("/ops", "quorate", "https"), (path.Path, path.Backend.Service.Name, path.Backend.Service.Port.Name));
        Assert.Contains(
            "--Alerts:ConsoleUrl=https://example.org/ops --Gateway:PathBase=/ops", ArgumentsOf(chart), StringComparison.Ordinal);
        Assert.Contains("AllowedOrigins=https://example.org,https://quorate,", ArgumentsOf(chart), StringComparison.Ordinal);

        // Without a public URL, notifications link to the first origin.
        var withOrigin = await Chart.RenderAsync("gateways.origins[0]=https://old.example.org");
        Assert.Contains("AllowedOrigins=https://old.example.org,", ArgumentsOf(withOrigin), StringComparison.Ordinal);

        static string ArgumentsOf(List<object> chart) =>
            string.Join(' ', chart.Gateways().Spec.Template.Spec.Containers[0].Args);
    }

    [HelmFact]
    public async Task Backups_goToABucketOrAVolume()
    {
        foreach (var (value, target) in ((string, string)[])[("backup.s3=s3://bucket/nightly", "s3://bucket/nightly"), ("backup.claim=kept", "/backups/quorate")])
        {
            var job = (await Chart.RenderAsync("backup.enabled=true,backup.secret=token,backup.keep=3", value)).One<V1CronJob>().Spec.JobTemplate.Spec.Template.Spec;

            Assert.Equal(["backup", target, "--keep", "3"], job.Containers.Single().Args);
            Assert.Equal(job.Volumes.Select(volume => volume.Name), job.Containers.Single().VolumeMounts.Select(mount => mount.Name));
        }
    }

    [HelmFact]
    [Trait("Category", "Slow")]
    public async Task BackupJob_hasItsServiceAccount_andKeysThatAreNoVariableNamesBecomeArguments()
    {
        var chart = await Chart.RenderAsync(
            "backup.enabled=true,backup.secret=token,backup.s3=s3://bucket,backup.serviceAccount=role",
            "gateways.settings.Auth:Groups:/platform/on call=admin,gateways.settings.Environment:Name=production");
        var gateway = chart.Gateways().Spec.Template.Spec.Containers.Single();

        Assert.Equal("role", chart.One<V1CronJob>().Spec.JobTemplate.Spec.Template.Spec.ServiceAccountName);
        Assert.Contains("--Auth:Groups:/platform/on call=admin", gateway.Args);
        Assert.Equal(["HOME", "Auth__AdminTokenTtl", "Auth__SignInLink", "Environment__Name"], gateway.Env.Select(variable => variable.Name));
    }

    [HelmFact]
    public async Task PodMonitor_scrapesTheGatewaysWithATokenAndTheChartsAuthority()
    {
        var monitor = await LocalServer.RunAsync(
            "helm", "template", "quorate", Chart.Folder, "--kube-version=1.30.0", "--show-only=templates/pod-monitor.yaml",
            "--set=podMonitor.enabled=true,podMonitor.tokenSecret=scrape,podMonitor.labels.release=monitoring");

        Assert.Matches("(?s)kind: PodMonitor.*\"release\":\"monitoring\".*component: gateway.*\"scrape\".*serverName: quorate.default.svc", monitor);
        Assert.Contains("tokenSecret", (await Assert.ThrowsAsync<InvalidOperationException>(() => Chart.RenderAsync("podMonitor.enabled=true"))).Message);
    }

    [HelmFact]
    [Trait("Category", "Extended")]
    public async Task Pods_asProcesses_areReadyWithAQuorumOnly_andTheHookMovesTheLeaderToTheFirst()
    {
        var (chart, ports) = (await Chart.RenderAsync(), new ConcurrentDictionary<(string, int), int>());
        var node = chart.Nodes().Spec.Template;
        await using LocalPod first = Pod("quorate-0", node), second = Pod("quorate-1", node), third = Pod("quorate-2", node),
            gateway = Pod("gateway", chart.Gateways().Spec.Template),
            hook = Pod("hook", chart.OfType<V1Job>().Single(job => job.Name() == "quorate-leader-last").Spec.Template);

        await Task.WhenAll(first.StartAsync(), gateway.StartAsync());
        await LivesUnreadyAsync("waiting for peers");
        await gateway.AnswersAsync(gateway.Main.ReadinessProbe, HttpStatusCode.ServiceUnavailable);
        await Task.WhenAll(second.StartAsync(), third.StartAsync());
        await Task.WhenAll(first.ReadyAsync(), second.ReadyAsync(), third.ReadyAsync(), gateway.ReadyAsync());

        // By the name of the service, with the chart's authority.
        await Deadlines.EventuallyAsync(() => File.Exists(gateway.PathOf("/data/gateway/curlrc")), "the gateway has made a token");
        Assert.Contains("quorate-2", await LocalServer.RunAsync(
            "curl", "-fsS", "--noproxy", "*", "--cacert", gateway.PathOf("/https/ca.crt"), "-K", gateway.PathOf("/data/gateway/curlrc"),
            "--connect-to", $"::127.0.0.1:{ports[("gateway", 8443)]}", "https://quorate.default.svc" + Routes.Cluster));

        // With a new disk it cannot be the one that leads.
        first.Kill();
        Directory.Delete(first.PathOf("/data/node"), recursive: true);
        await first.StartAsync();
        await first.ReadyAsync("follower");
        await hook.RunAsync();
        await first.ReadyAsync("leader");

        second.Kill();
        third.Kill();
        await LivesUnreadyAsync("no known leader");

        // The gateway stays in the service, and Prometheus can scrape it by its pod's address.
        await gateway.ReadyAsync(HealthStatuses.NotReady);
        await Deadlines.EventuallyAsync(
            async () => Regex.IsMatch(
                await LocalServer.RunAsync(
                    "curl", "-fsS", "--noproxy", "*", "--cacert", gateway.PathOf("/https/ca.crt"), "-K", gateway.PathOf("/data/gateway/curlrc"),
                    "-H", "Host: 10.1.2.3:8443", $"https://127.0.0.1:{ports[("gateway", 8443)]}{Routes.Metrics}"),
                "(?m)^quorate_has_quorum.* 0"),
            "the metrics report the outage");

        LocalPod Pod(string name, V1PodTemplateSpec template) => new(name, template.Spec, [chart.One<V1Secret>()], (pod, port) => ports.GetOrAdd((pod, port), _ => FreePort.Next()));

        async Task LivesUnreadyAsync(string why)
        {
            await first.AnswersAsync(first.Main.ReadinessProbe, HttpStatusCode.ServiceUnavailable, why);
            await first.AnswersAsync(first.Main.LivenessProbe, HttpStatusCode.OK);
        }
    }
}
