package agentcmd

import "context"

func linkForSudo(context.Context, string) error { return nil }

func linksTo(string) []string { return nil }
