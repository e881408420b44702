package realserver

import "context"

// A Windows agent lacks the capability, so it receives no plan and never calls these.

func watchExits(context.Context, string, func()) {}

func findProcess(string) int { return 0 }
