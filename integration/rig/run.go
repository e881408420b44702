package rig

// Run runs a command of the product on a host and returns what it printed.
func (r *Rig) Run(host string, args ...string) (string, error) { return r.try(host, "", args...) }

// Output is [Rig.Run] for a command that also prints something when it fails.
func (r *Rig) Output(host string, args ...string) (string, error) {
	return r.execute(host, "", args...)
}
