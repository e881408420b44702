package monitoring

import "cmp"

var _ = declare(Type{
	Name:         "disk",
	OnAgent:      true,
	Stateful:     true,
	bounded:      true,
	Metrics:      []string{"used_percent", "free_bytes", "inodes_percent"},
	validate:     func(c *Check) error { return c.Disk.validate() },
	optional:     onlyMetrics("inodes_percent"),
	metricAdvice: map[string]string{"inodes_percent": "linux-inodes"},
	refine: func(t *Type, c *Check) {
		t.findsFileSystems("agent " + c.Disk.Path)
		t.thresholdAdvice = "linux-disk"
		if c.Disk.Path != "" {
			t.measuresPath = true
			t.missing = missing{}
			t.rewrite = func(s *State, p *Policy, r Result) Result { return s.withRemounted(p, s.withUnmountedPath(r)) }
		}
	},
})

// Disk measures file systems.
type Disk struct {
	Path  string `json:"path,omitempty" vars:"text" doc:"Default: discover all local file systems."`
	Tmp   *bool  `json:"tmp,omitzero" nullable:"false" unset:"true" doc:"Measure a tmpfs at /tmp. Default true."`
	Pools *bool  `json:"pools,omitzero" nullable:"false" unset:"true" doc:"Measure the capacity of each ZFS pool. Default true."`
}

func (d *Disk) validate() error {
	if d.Path == "" {
		return nil
	}
	return cmp.Or(validatePath("path", d.Path), require(!IsOn(d.Tmp) && !IsOn(d.Pools), "path: cannot be combined with tmp or pools"))
}

// withUnmountedPath keeps the file system beneath a former mount point from standing in for it.
func (s *State) withUnmountedPath(r Result) Result {
	if len(r) != 1 || !r.complete() || r[0].MountPoint == nil || *r[0].MountPoint || r[0].Transient {
		return r
	}
	if i := s.item(r[0].Key); i.absenceAccepted() {
		i.used = false
	} else if i.used {
		return Result{unmountedItem(r[0].Key)}
	}
	return r
}
