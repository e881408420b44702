package agentcmd

// protectFolder does nothing, because only root can create files in /etc and /var/lib.
func protectFolder(string) error { return nil }
