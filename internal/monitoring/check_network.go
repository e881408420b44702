package monitoring

var _ = declare(Type{
	Name:            "network",
	OnAgent:         true,
	Metrics:         trafficMetrics,
	failureAdvice:   "link-down",
	thresholdAdvice: "link-usage",
})

// trafficMetrics are those of a network interface, on a host or a device.
var trafficMetrics = []string{"in_bps", "out_bps", "errors_per_second"}
