package fencing

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"time"

	"github.com/futago/futago/internal/failover/fence"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/host/atomicfile"
)

// VerdictFile is the name of the file in which a manager keeps the results of using its devices.
const VerdictFile = "fence.json"

const maxVerdicts = 64

// verdict is what an order to power off has shown about a device. A check cannot show that.
type verdict struct {
	Target      string    `json:"target"`
	DrilledAt   time.Time `json:"drilled_at,omitzero"`
	Problem     string    `json:"problem,omitempty"`
	Misdirected bool      `json:"misdirected,omitempty"`
}

// verdicts are ordered from oldest to newest.
type verdicts []verdict

// of finds a verdict by what selects the machine, so that it outlasts a new name, password or delay.
func (list verdicts) of(d fence.Device) verdict {
	target := fmt.Sprintf("%x", sha256.Sum256(fmt.Appendf(nil, "%q %q %q %q %q", d.Host, d.Agent, d.Address, d.Plug, d.Params)))
	if i := slices.IndexFunc(list, func(v verdict) bool { return v.Target == target }); i >= 0 {
		return list[i]
	}
	return verdict{Target: target}
}

func (list verdicts) with(v verdict) verdicts {
	list = append(slices.DeleteFunc(slices.Clone(list), func(old verdict) bool { return old.Target == v.Target }), v)
	return list[max(0, len(list)-maxVerdicts):]
}

func (list verdicts) save(path string) error {
	data, err := json.Marshal(list)
	if err != nil {
		return err
	}
	return atomicfile.Write(path, data, 0o600)
}

func (f *Fencer) loadVerdicts() {
	var list verdicts
	data, err := os.ReadFile(f.path)
	if err == nil {
		err = json.Unmarshal(data, &list)
	}
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		f.cluster.Report(futago.SeverityError, "cannot read the results of the fence drills, so repeat them: "+err.Error())
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.verdicts = list
}

// record replaces a device's verdict. Only [Fencer.Run] changes verdicts, so it reads them without the lock.
func (f *Fencer) record(v verdict) {
	f.mu.Lock()
	f.verdicts = f.verdicts.with(v)
	f.mu.Unlock()
	if err := f.verdicts.save(f.path); err != nil {
		f.cluster.Report(futago.SeverityError, "cannot save the result of using a fence device: "+err.Error())
	}
}

// judged returns a device with its verdict applied. The caller holds the lock.
func (f *Fencer) judged(d device) device {
	v := f.verdicts.of(d.Device)
	d.misdirected, d.health.DrilledAt = d.misdirected || v.Misdirected, v.DrilledAt
	if v.Problem != "" {
		d.health.State, d.health.Problem = fence.Failing, v.Problem+"; after the repair, run futago drill fence --force --device "+d.Name
	}
	return d
}
