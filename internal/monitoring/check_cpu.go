package monitoring

var _ = declare(Type{
	Name:            "cpu",
	OnAgent:         true,
	NamesBusiest:    true,
	bounded:         true,
	Metrics:         []string{"used_percent", "iowait_percent", "steal_percent", "load_per_cpu"},
	optional:        onlyMetrics("iowait_percent", "steal_percent", "load_per_cpu"),
	shows:           cpuUsage,
	thresholdAdvice: "linux-cpu",
})
