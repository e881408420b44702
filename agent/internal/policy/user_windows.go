package policy

import "golang.org/x/sys/windows"

// privileged reports whether the agent is elevated, because every command runs as its user.
func privileged(string) (bool, error) { return windows.GetCurrentProcessToken().IsElevated(), nil }
