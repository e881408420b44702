package diagnosis

import (
	"fmt"
	"path/filepath"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/fact/clusterfact"
	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/replica/lost"
)

// What a manager says about its state when it takes part, or is about to; otherwise it
// is a futago.Code.
const (
	running  = "running"
	starting = "starting"
)

// Diagnose finds the failure that stands in the way of all others, and what mends it.
func Diagnose(f Facts) Plan {
	switch {
	case f.Directory == DirectoryNewer:
		return Plan{Pattern: Newer, Found: sentence(f.Damage), Person: "Install the version of Futago that wrote it, or a newer one."}
	case f.Directory == DirectoryEmpty:
		return f.empty()
	case f.Other.Refuses && f.Directory == DirectoryDamaged && f.Damage != "":
		f.Other = Other{Member: f.Other.Member} // the certificate may be one that was set aside
		return f.anew(clusterfact.WithoutAdvice(f.Damage, f.DamageFact))
	case f.Other.OtherCluster && f.Token && (f.Status == nil || f.Status.Leader == ""):
		return f.leftBehind()
	case f.Other.Refuses:
		return f.replaced()
	case f.Directory == DirectoryDamaged:
		return f.anew(clusterfact.WithoutAdvice(f.Damage, f.DamageFact))
	case !f.Controller:
		return f.notRunning()
	case f.Process.State == futago.ProcessGivenUp:
		return Plan{
			Pattern: GivenUp, Found: fmt.Sprintf("The manager process of %s exited too often and is no longer restarted: %s.", f.Member, f.Process.LastExit),
			Steps: f.starts(), Loss: nothing,
		}
	case f.Process.State == futago.ProcessResting:
		return Plan{Pattern: Resting, Found: "The manager process is paused, because a repair of its data was interrupted.", Steps: f.starts(), Loss: nothing}
	}
	return f.manager()
}

const nothing = "nothing"

// manager looks at what the manager process says of itself.
func (f *Facts) manager() Plan {
	detail := sentence(f.Detail)
	switch f.State {
	case running:
		return f.cluster()
	case "":
		if f.Process.State == futago.ProcessWaiting {
			return f.unlessPasses(Plan{
				Pattern: Ending, Found: fmt.Sprintf("The manager process keeps exiting: %s.", f.Process.LastExit),
				Passes: true, Person: "Fix the error in its log (futago diag --timeline).",
			})
		}
		return Plan{Pattern: Starting, Found: "The manager process is starting.", Passes: true}
	case starting:
		return Plan{Pattern: Starting, Found: "The manager is opening its database.", Passes: true}
	case string(futago.CodeCorrupt), string(futago.CodeConflict): // the latter is a history that was given up
		if fact.Is(clusterfact.Beside(f.Detail, f.DetailFact), clusterfact.TwoHistories) {
			return f.twoHistories()
		}
		return f.anew(clusterfact.WithoutAdvice(f.Detail, f.DetailFact))
	case string(futago.CodeIncompatible):
		if fact.Find(f.DetailFact, clusterfact.BelowFloor) != nil {
			return f.belowFloor()
		}
		return Plan{Pattern: Newer, Found: detail, Person: "Install the version of Futago that the other host has."}
	case string(futago.CodeStorageFull):
		return Plan{Pattern: Full, Found: detail, Passes: true, Person: "Free space on the file system of " + f.Dir + ": the manager resumes automatically."}
	default:
		return f.unlessPasses(Plan{Pattern: Troubled, Found: detail, Passes: true, Person: "The manager retries automatically; fix the reported cause."})
	}
}

// unlessPasses keeps from asking a person for something that may mend itself within
// seconds, as much does after any start.
func (f *Facts) unlessPasses(p Plan) Plan {
	if p.Steps == nil && !f.Steady {
		p.Passes, p.Person = true, ""
	}
	return p
}

func (f *Facts) notRunning() Plan {
	p := Plan{Pattern: NotRunning, Found: "No controller is running on this host, so no manager is either.", Steps: f.starts(), Loss: nothing}
	if p.Steps == nil {
		p.Loss, p.Person, p.Passes = "", "Start it: "+f.Start, true
	}
	return p
}

// starts is how the manager process starts again; nil where a person has to do it.
func (f *Facts) starts() []Step {
	switch {
	case f.Controller:
		return []Step{{Resume, "restart the manager process"}}
	case f.Service:
		return []Step{{Start, f.Start}}
	default:
		return nil
	}
}

// empty is a host whose data are lost.
func (f *Facts) empty() Plan {
	p := Plan{Pattern: Empty, Found: fmt.Sprintf("There is no member in %s: the disk was replaced, or the host.", f.Dir)}
	if !f.Token && !f.Other.Answers {
		p.Person, p.Token = f.askForToken()+" If no manager is left, see futago restore.", true
		return p
	}
	return f.rejoin(p, false)
}

func (f *Facts) askForToken() string {
	member := f.Member
	if member == "" {
		member = "a|b|w"
	}
	return fmt.Sprintf("Run futago token join --member %s on the host of the manager that is left, and then futago recover with that token here.", member)
}

// replaced is a host in whose place another one has joined.
func (f *Facts) replaced() Plan {
	p := Plan{Pattern: Replaced, Found: fmt.Sprintf("This directory of member %s was retired: another host has joined in its place, or the cluster was restored from a backup.", f.Member)}
	if !f.Token {
		p.Person = "Stop this host, and keep its directory only as a copy. To make it the member again, stop the other one. " + f.askForToken()
		p.Token = true
		return p
	}
	return f.rejoin(p, true)
}

// leftBehind is a manager without a leader whose peer has become a member of another cluster.
func (f *Facts) leftBehind() Plan {
	p := Plan{Pattern: Replaced, Found: fmt.Sprintf("Manager %s is running, but belongs to another cluster, as after a restore from a backup.", f.Other.Member)}
	if !f.Token {
		p.Person, p.Token = "To join that cluster, this host needs a token. "+f.askForToken(), true
		return p
	}
	p = f.rejoin(p, true)
	p.Loss = "the changes that only this manager has; its directory is kept, and futago replay imports its events"
	return p
}

// anew gives up a directory that is of no more use, if another manager has all that is
// in it. The steps take the place of the error's advice, so why has none.
func (f *Facts) anew(why string) Plan {
	p := Plan{Pattern: Damaged, Found: sentence(why)}
	o := f.Other
	switch {
	case o.Answers && !o.Leads:
		p.Person = fmt.Sprintf("Manager %s is not the leader, so some data may exist only here: leave this directory unchanged, and run futago recover on the host of manager %[1]s first.", o.Member)
	case o.Answers || f.Token: // who issued the token has looked
		return f.rejoin(p, true)
	case o.NoAddress:
		p.Person, p.Token = fmt.Sprintf("The address of manager %s is unknown here. Pass it with --peer HOST:7701, or use a token. %s", o.Member, f.askForToken()), true
	case o.Member != "" && o.Problem != "":
		p.Person = fmt.Sprintf("Manager %s does not answer (%s), so some data may exist only here: leave this directory unchanged, and bring that host back first.", o.Member, o.Problem)
	default:
		p.Person, p.Token = f.askForToken(), true
	}
	return p
}

// rejoin adds the steps by which this host takes its place anew.
func (f *Facts) rejoin(p Plan, aside bool) Plan {
	o := f.Other
	if o.Bytes > 0 && f.Room < uint64(o.Bytes) {
		p.Person = fmt.Sprintf("The history needs %d MiB, and %s has %d MiB free: free more space. Files that were set aside can move to another disk.", o.Bytes>>20, f.Dir, f.Room>>20)
		return p
	}
	if f.Controller {
		p.Steps = append(p.Steps, Step{Rest, "stop the manager process gracefully; traps are received meanwhile"})
	}
	if aside {
		p.Steps = append(p.Steps, Step{SetAside, fmt.Sprintf("move the member's files into %s; nothing is deleted", filepath.Join(f.Dir, "aside"))})
	}
	through := "with the token"
	if !f.Token {
		through = fmt.Sprintf("through manager %s", o.Member)
	}
	p.Steps = append(append(p.Steps, Step{Join, fmt.Sprintf("rejoin %s, and get the history from there", through)}), f.starts()...)
	p.Loss = nothing
	if o.Leads {
		p.Loss = fmt.Sprintf("nothing: manager %s leads, and has all %d entries", o.Member, o.Applied)
	}
	if aside && f.Abandoned != nil {
		p.Decisions = lost.DecisionsAfterAbandoning(*f.Abandoned)
	}
	if aside && f.State == string(futago.CodeConflict) {
		p.Loss = "the changes that only this manager has; its directory is kept, and futago replay imports its events"
	} else if aside {
		p.Loss += "; events that only this host has recorded are kept, and futago replay imports them"
	}
	if f.Spooled > 0 {
		p.Loss += fmt.Sprintf("; the traps that wait on this host (%d) are recorded afterwards", f.Spooled)
	}
	return p
}
