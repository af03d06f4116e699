using System.Text;
using System.Text.RegularExpressions;
using k8s.Models;

namespace Quorate.EndToEnd.Deployment;

/// <summary>What a pod can refer to outside of itself.</summary>
internal interface IPodEnvironment
{
    /// <summary>The data of a Secret or a ConfigMap; null if it does not exist.</summary>
    IDictionary<string, byte[]>? DataOf(string kind, string name);

    /// <summary>The port on loopback that stands for a port of a pod.</summary>
    int PortOf(string pod, int inside);

    string FolderOf(string claim) => throw new NotSupportedException(claim);

    /// <summary>The assembly of an image that is not today's; otherwise null.</summary>
    string? ProgramOf(string image) => null;

    string ServiceUrl() => throw new NotSupportedException();
}

/// <summary>Turns the containers of a pod into local commands. Mounts become directories below <paramref name="root"/>.</summary>
internal sealed class PodSandbox(string name, V1PodSpec spec, string root, IPodEnvironment environment)
{
    public string PathOf(string inside) => root + inside;

    public string UrlOf(V1Probe probe)
    {
        var port = spec.Containers.Single().Ports.Single(each => each.Name == probe.HttpGet.Port.Value).ContainerPort;
        return $"{probe.HttpGet.Scheme ?? "http"}://127.0.0.1:{environment.PortOf(name, port)}{probe.HttpGet.Path}";
    }

    /// <summary>Mounts the volumes, and returns the arguments of <c>env</c> that run the container.</summary>
    public string[] Prepare(V1Container container)
    {
        Mount(container);
        var variables = new Dictionary<string, string>();
        foreach (var (key, value) in (container.EnvFrom ?? []).SelectMany(from => Required("Secret", from.SecretRef.Name)))
        {
            variables[key] = Encoding.UTF8.GetString(value);
        }

        foreach (var variable in container.Env ?? [])
        {
            variables[variable.Name] = Local(variable.ValueFrom is null ? variable.Value ?? "" : name);
        }

        string[] directory = container.WorkingDir is null ? [] : [$"--chdir={PathOf(container.WorkingDir)}"];
        return
        [
            .. directory,
            .. variables.Select(variable => $"{variable.Key}={variable.Value}"),
            .. container.Command ?? TestPrograms.CommandOf(environment.ProgramOf(container.Image) ?? ProgramOf(container.Image)),
            .. (container.Args ?? []).Select(argument => Local(Expand(argument))),
        ];

        string Expand(string text) =>
            Regex.Replace(text, @"\$\$|\$\((\w+)\)", match => match.Value == "$$" ? "$" : variables[match.Groups[1].Value]);

        string Local(string text)
        {
            var mounts = string.Join('|', container.VolumeMounts.Select(mount => Regex.Escape(mount.MountPath)));
            text = Regex.Replace(text, $"(?<=^|=)({mounts})(?=/|$)", path => PathOf(path.Value));
            text = Regex.Replace(text, @"^https://[\w-]+\.[\w-]+\.svc$", _ => environment.ServiceUrl());
            return Regex.Replace(text, @"(?:0\.0\.0\.0|([\w-]+)\.[\w-]+-nodes\.[\w-]+\.svc\.cluster\.local):(\d+)", address =>
            {
                var pod = address.Groups[1].Success ? address.Groups[1].Value : name;
                return $"127.0.0.1:{environment.PortOf(pod, int.Parse(address.Groups[2].Value))}";
            });
        }
    }

    /// <summary>Can be repeated: a kubelet also updates the files of a running container.</summary>
    public void Mount(V1Container container)
    {
        foreach (var mount in container.VolumeMounts)
        {
            var volume = spec.Volumes.SingleOrDefault(each => each.Name == mount.Name) ?? new V1Volume();
            var path = PathOf(mount.MountPath);
            if (mount.SubPath is not null)
            {
                File.WriteAllBytes(path, FilesOf(volume)[mount.SubPath]);
            }
            else if (volume.PersistentVolumeClaim is null)
            {
                Write(path, FilesOf(volume));
            }
            else if (!Directory.Exists(path))
            {
                Directory.CreateDirectory(root);
                Directory.CreateSymbolicLink(path, environment.FolderOf(volume.PersistentVolumeClaim.ClaimName));
            }
        }
    }

    private static string ProgramOf(string image) => Regex.Match(image, @"(\w+):[^:]+(@.*)?$").Groups[1].Value switch
    {
        "gateway" => Paths.GatewayAssembly,
        "node" => Paths.NodeAssembly,
        "cli" => Paths.CliAssembly,
        _ => throw new InvalidOperationException($"There is no image {image}."),
    };

    private static void Write(string folder, Dictionary<string, byte[]> files)
    {
        Directory.CreateDirectory(folder);
        foreach (var (file, content) in files)
        {
            var path = Path.Combine(folder, file);
            if (!File.Exists(path) || !File.ReadAllBytes(path).SequenceEqual(content))
            {
                File.WriteAllBytes(path + ".new", content);
                File.Move(path + ".new", path, overwrite: true);
            }
        }
    }

    private Dictionary<string, byte[]> FilesOf(V1Volume volume)
    {
        var files = new Dictionary<string, byte[]>();
        if (volume.Secret is { } secret)
        {
            Add(Required("Secret", secret.SecretName), secret.Items);
        }

        foreach (var source in volume.Projected?.Sources ?? [])
        {
            if (source.Secret is not null)
            {
                Add(Required("Secret", source.Secret.Name), source.Secret.Items);
            }
            else if (environment.DataOf("ConfigMap", source.ConfigMap.Name) is { } data)
            {
                Add(data, source.ConfigMap.Items);
            }
        }

        return files;

        void Add(IDictionary<string, byte[]> data, IList<V1KeyToPath>? items)
        {
            foreach (var (key, file) in items?.Select(item => (item.Key, item.Path)) ?? data.Keys.Select(key => (key, key)))
            {
                files[file] = data[key];
            }
        }
    }

    private IDictionary<string, byte[]> Required(string kind, string source) =>
        environment.DataOf(kind, source) ?? throw new InvalidOperationException($"There is no {kind} {source}.");
}
