return Quorate.Cli.CommandTree.Run(args);
