namespace Quorate.Server.Platform.Hosting;

/// <summary>Lets whoever reads what this process prints into the console.</summary>
internal interface ISignInLinks
{
    /// <summary>The path of a link that signs in once, and for ten minutes.</summary>
    string MakeLink();
}
