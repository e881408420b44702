package monitoring

var _ = declare(Type{
	Name:            "memory",
	OnAgent:         true,
	NamesBusiest:    true,
	bounded:         true,
	Metrics:         []string{"used_percent", "available_bytes", "swap_percent"},
	optional:        onlyMetrics("swap_percent"),
	shows:           memoryUsage,
	thresholdAdvice: "linux-memory",
})
