package monitoring

var _ = declare(Type{
	Name:          "samba",
	Metrics:       []string{"latency_ms"},
	validate:      func(c *Check) error { return require(c.Samba.Share != "", "share: is required") },
	secretsGoTo:   func(c *Check) []string { return []string{c.Samba.Host} },
	failureAdvice: "port-down",
})

// Samba connects to an SMB share.
type Samba struct {
	Endpoint
	Share string `json:"share" vars:"text"`
	Login
}
