package monitoring

var _ = declare(Type{
	Name:           "windows_resource",
	UsesWinRM:      true,
	OnWindowsAgent: true,
	bounded:        true,
	validate:       func(c *Check) error { return require(len(c.Type().Metrics) > 0, "type: must be cpu, memory or disk") },
	failureAdvice:  "winrm-down",
	refine: func(t *Type, c *Check) {
		t.resource = c.WindowsResource.Type
		switch c.WindowsResource.Type {
		case "cpu":
			t.Metrics = []string{"used_percent"}
			t.shows = cpuUsage
			t.thresholdAdvice = "windows-cpu"
		case "memory":
			t.Metrics = []string{"used_percent", "available_bytes"}
			t.shows = memoryUsage
			t.thresholdAdvice = "windows-memory"
		case "disk":
			t.Metrics = []string{"used_percent", "free_bytes"}
			t.findsFileSystems("disk")
		}
	},
})

// WindowsResource measures a Windows host.
type WindowsResource struct {
	Type string `json:"type" doc:"cpu, memory or disk."`
}
