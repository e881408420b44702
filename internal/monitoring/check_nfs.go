package monitoring

import "cmp"

var _ = declare(Type{
	Name:          "nfs",
	Metrics:       []string{"latency_ms"},
	validate:      func(c *Check) error { return c.NFS.validate() },
	failureAdvice: "port-down",
})

// NFS reads the attributes of an exported directory.
type NFS struct {
	Endpoint
	Directory string `json:"directory" vars:"text"`
	Version   int    `json:"version,omitempty"`
}

func (n *NFS) validate() error {
	return cmp.Or(validatePath("directory", n.Directory), require(n.Version == 0 || n.Version == 3 || n.Version == 4, "version: must be 3 or 4"))
}
