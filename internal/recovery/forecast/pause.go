package forecast

import (
	"slices"
	"time"

	"github.com/futago/futago/internal/futago"
)

// measured is how many of the last switches of a cause are looked at.
const measured = 9

// pauses estimates how long writes and the floating address are away when the
// service goes on after a fault.
func (o Options) pauses(f futago.Fault, steps []step) (writes, address futago.Pause) {
	stays, asks := true, false
	for _, s := range steps {
		stays = stays && s.to.leader == s.from.leader
		// A leader that loses the other manager asks the register first, once that
		// one has been silent for half a heartbeat time-out.
		asks = asks || s.to.alone && !s.from.alone
	}
	switch {
	case stays && !asks:
		return writes, address
	case steps[0].from.fence && f.Part != futago.PartProcess:
		return o.fenced(f, stays)
	case stays:
		return futago.Pause{About: futago.Duration(o.Heartbeat / 2), Most: futago.Duration(o.Heartbeat)}, address
	}
	cause, most := futago.CauseSilent, o.Host
	if f.Part == futago.PartProcess {
		cause, most = futago.CauseDied, o.Process
	}
	// Without a measurement: the standby stands for election after one to two
	// heartbeat time-outs, and waits for the end of the old leader's lease.
	writes = futago.Pause{About: o.last(cause, futago.Switch.Writes, 2*o.Heartbeat, most), Most: futago.Duration(most)}
	if o.Floating {
		address = futago.Pause{About: max(writes.About, o.last(cause, futago.Switch.Total, 2*o.Heartbeat+o.Lease/2, most)), Most: futago.Duration(most)}
	}
	return writes, address
}

// last is the median of the last switches of a cause; without one, what is
// usual, and no more than is promised.
func (o Options) last(cause futago.Cause, took func(futago.Switch) futago.Duration, usual, promised time.Duration) futago.Duration {
	var list []futago.Duration
	for _, s := range o.Switches {
		if s.Cause == cause && took(s) > 0 && len(list) < measured {
			list = append(list, took(s))
		}
	}
	if len(list) == 0 {
		if promised > 0 {
			usual = min(usual, promised)
		}
		return futago.Duration(usual)
	}
	slices.Sort(list)
	return list[len(list)/2]
}

// usualFencing is assumed for a fence device until a failover has measured it.
const usualFencing = 3 * time.Second

// fenced estimates a pause that includes fencing. It has no upper bound.
func (o Options) fenced(f futago.Fault, stays bool) (writes, address futago.Pause) {
	cause := futago.CauseSilent
	if stays {
		cause = futago.CauseStepped
	}
	o.Switches = slices.DeleteFunc(slices.Clone(o.Switches), func(s futago.Switch) bool {
		// A partition powers a host off, which takes longer than finding it off.
		return s.Fenced != futago.FencedPoweredOff && (f.Part == futago.PartLink || s.Fenced != futago.FencedFoundOff)
	})
	writes.About = o.last(cause, futago.Switch.Writes, 2*o.Heartbeat+usualFencing, 0)
	if o.Floating {
		address.About = writes.About + futago.Duration(o.Lease/2)
	}
	return writes, address
}
