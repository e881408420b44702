package forecast

import (
	"math/bits"

	"github.com/futago/futago/internal/futago"
)

// parts is a set of managers, the third vote and the link between the managers.
type parts uint8

const (
	managerA parts = 1 << iota
	managerB
	thirdVote
	link

	managers = managerA | managerB
	together = managers | link
)

func partOf(m futago.MemberID) parts {
	switch m {
	case futago.MemberA:
		return managerA
	case futago.MemberB:
		return managerB
	default:
		return thirdVote
	}
}

func (p parts) has(q parts) bool { return p&q == q }

// each returns the elements one by one.
func (p parts) each() (list []parts) {
	for ; p != 0; p &= p - 1 {
		list = append(list, 1<<bits.TrailingZeros8(uint8(p)))
	}
	return list
}

// world is the cluster, as far as it decides who may go on. It knows the rules of
// docs/guide/third-vote.md in their effects alone; a test holds it against the rules.
type world struct {
	// register: the third vote is a register, and not a third member with a log.
	register bool
	// isolation: the managers keep the register themselves.
	isolation bool
	// single: the register is a file of the only host.
	single bool
	// fence: the third vote stands for the fence devices. They are not needed after a
	// process has ended, because its controller reports that.
	fence, reported bool
	// fences is the manager that can still fence its peer although the other's devices fail.
	fences parts
	// sick managers wait longer before they fence.
	sick parts
	// cutOff is the manager that cannot reach the third vote although that is up.
	cutOff parts
	// apart: the controllers cannot report a dead process to each other.
	apart bool
	// restarted managers have not met their peer since, so they may not fence it.
	restarted parts
	// unsure is a silent manager that may have continued alone.
	unsure parts
	// up works and is reached by the others.
	up parts
	// intact are the members whose data directory is there, running or not.
	intact parts
	// holders have everything that was acknowledged. The register votes for them
	// alone.
	holders parts
	leader  parts // 0 for nobody: the service has stopped
	// alone: the leader may acknowledge without asking the register again.
	alone bool
}

// strike returns the world right after a fault, and false when there is nothing
// to fail.
func (w world) strike(f futago.Fault) (world, bool) {
	p := partOf(f.Member)
	if (w.isolation || w.single) && p == thirdVote && f.Part != futago.PartLink {
		return w, false // it is no part of its own
	}
	w.reported = f.Part == futago.PartProcess
	switch f.Part {
	case futago.PartLink:
		if !w.up.has(together) {
			return w, false
		}
		w.up &^= link
		return w, true
	case futago.PartDisk:
		if !w.intact.has(p) {
			return w, false
		}
		w.intact &^= p
	default:
		if !w.up.has(p) {
			return w, false
		}
	}
	w.up &^= p
	w.leader &^= p
	w.restarted |= p
	return w, true
}

// split reports whether both managers go on, each for itself.
func (w world) split() bool { return w.isolation && w.up.has(managers) && !w.up.has(link) }

// back returns the world with parts that work again, with what they had.
func (w world) back(p parts) world {
	w.up |= p
	return w
}

// settle returns what the cluster comes to by itself. There are two worlds where
// chance decides who leads, for exactly one does.
func (w world) settle() (to []world) {
	healthy := managers &^ w.sick
	fenceRace := w.fence && w.up.has(managers) && !w.up.has(link)
	if fenceRace && len(healthy.each()) == 1 && w.elects(healthy) {
		return []world{w.ledBy(healthy)}
	}
	if w.leader != 0 && w.keeps() {
		return []world{w.ledBy(w.leader)}
	}
	for _, m := range (w.up & managers).each() {
		if w.elects(m) {
			to = append(to, w.ledBy(m))
		}
	}
	if to == nil {
		w.leader, w.alone = 0, false
		return []world{w}
	}
	return to
}

// reaches reports whether a manager can have the third vote.
func (w world) reaches(m parts) bool { return w.up.has(thirdVote) && m != w.cutOff }

// keeps reports whether the leader certainly stays: the other manager follows it,
// or could not be elected.
func (w world) keeps() bool {
	switch {
	case w.up.has(together), w.alone:
		return true
	case w.fence:
		return w.elects(w.leader) // it fences first
	case w.register:
		// It has to ask the register, and the other one may be the first to.
		return w.reaches(w.leader) && w.up&w.holders&managers&^w.leader&^w.cutOff == 0
	default:
		return w.reaches(w.leader) // which hears it, and votes for nobody else
	}
}

// elects reports whether a manager can win an election, or, leading already, go
// on: two of the three votes for it.
func (w world) elects(m parts) bool {
	switch {
	case !w.register:
		// Whatever was acknowledged is on two of the three, so that any two have it.
		return w.reaches(m) || w.up.has(together)
	case w.up.has(together):
		return w.holders.has(m)
	case w.fence && w.restarted.has(m):
		return w.holders == m
	case w.fence && (w.reported || w.holders == m):
		return w.holders.has(m)
	default:
		return (w.reaches(m) || w.fences == m) && (w.holders.has(m) || w.leader == m)
	}
}

// ledBy is the world some writes after m began to lead, or went on.
func (w world) ledBy(m parts) world {
	w.leader = m
	switch {
	case !w.register:
		w.holders = m | w.up&thirdVote
		if w.up.has(together) {
			w.holders |= managers
		}
	case !w.up.has(together):
		w.holders, w.alone = m, true
	case w.reaches(m), w.fence:
		w.holders, w.alone = managers, false
	}
	return w
}

// lost is what no directory has any more.
func (w world) lost() futago.Loss {
	switch {
	case w.intact&w.holders != 0 && w.intact.has(w.unsure):
		return futago.LossNothing
	case w.intact != 0:
		return futago.LossAlone
	default:
		return futago.LossEverything
	}
}
