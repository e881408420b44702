package agentcmd

// releaseStartupPages does nothing, because the Windows agent links no network checks.
func releaseStartupPages() {}
