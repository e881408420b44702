package futago

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
)

// GroupState is what the log has of a group beside its definition. It goes from step to
// step; only the leader of the moment makes one.
type GroupState struct {
	Group string `json:"group"`
	// Step rises by one each time, and by more with a change of the definition. What was
	// decided from another step is refused.
	Step uint64 `json:"step"`
	// Wanted: it is to run. Otherwise it is to be stopped, or waits for a person.
	Wanted bool `json:"wanted"`
	// Awaits: it is not wanted, and it was no person who had it stopped. Whoever puts steps
	// into the state sees to that.
	Awaits bool `json:"awaits,omitempty"`
	// Host has the right to run it, "" for none. It keeps that until it has said that the
	// group is stopped there, or is certain to have been reset.
	Host MemberID `json:"host,omitempty"`
	// Grant rises by one with each of these rights.
	Grant uint64 `json:"grant"`
	// Leaving: Host is to stop it. That is never taken back: it runs there again under another
	// grant at the earliest.
	Leaving   bool `json:"leaving,omitempty"`
	Forced    bool `json:"forced,omitzero" since:"9" doc:"The planned move goes on although a stop script fails."`
	StopFails bool `json:"stop_fails,omitzero" since:"9" doc:"A stop script has failed a planned move, so no other begins until an operator moves or clears the group."`
	// To is where it is to run next, "" for no host in particular. A host that has the group
	// keeps it until To can take it.
	To MemberID `json:"to,omitempty"`
	// Within is how long Host has to stop it when it has lost the others: the longest that a
	// definition has said since the grant.
	Within Duration `json:"within,omitempty"`
	// Lease is the longest lease that a definition has chosen since the grant.
	Lease Duration `json:"lease,omitzero"`
	// Lapsed is the longest promise between the hosts under the earlier grants that ended
	// without a confirmed stop. It is 0 if nothing can still run under an earlier grant.
	Lapsed Duration `json:"lapsed,omitzero"`
	// Held means that an operator has suspended all actions on the group. Releasing means that
	// the hold has ended, and Host has not acknowledged that yet. From cluster version 6, both are
	// set while a release waits for the other host's observations.
	Held      bool `json:"held,omitzero"`
	Releasing bool `json:"releasing,omitzero"`
	// Exempt means that Host needs no lease, because no other host could take the group.
	// ExemptionEnds means that it needs one again, and has not acknowledged that yet.
	Exempt        bool `json:"exempt,omitzero" doc:"Its host needs no lease, because no other host could take it."`
	ExemptionEnds bool `json:"exemption_ends,omitzero" doc:"Its host needs a lease again, and has not acknowledged that."`
	// Mirror records which copies of its drbd resource are current.
	Mirror MirrorRecord `json:"mirror,omitzero"`

	Overlaps bool `json:"overlaps,omitzero" doc:"Its host has confirmed that it runs only what may overlap, so a takeover does not wait for the stop."`

	Adopts bool `json:"adopts,omitzero" doc:"The log has lost a part of its history, so a host that still runs the group under a lost grant keeps it."`

	DefinitionLost bool `json:"definition_lost,omitzero" doc:"It is held because its host runs a definition from a lost part of the history."`

	// Event is why it was started on Host: the first start, or a failover.
	Event GroupEvent `json:"event,omitempty"`
	// Since is when the state became so, Why the reason in a sentence, and By the user or the member
	// that wanted it.
	Since   time.Time `json:"since,omitzero"`
	Why     string    `json:"why,omitempty"`
	By      string    `json:"by,omitempty"`
	WhyFact *Fact     `json:"why_fact,omitzero"`

	// Failed are the hosts where it has failed, and Moves how often monitors have moved it.
	Failed []GroupFailure `json:"failed,omitempty"`
	Moves  int            `json:"moves,omitempty"`
	// Paused are the monitors that no host runs until an operator continues them.
	Paused []string `json:"paused,omitzero"`

	Checked []string `json:"checked,omitzero" doc:"The resources whose scripts have started sambamon or nfsmon. Their next start waits for its verdict."`

	Operations []GroupOperation `json:"operations,omitzero" since:"9" doc:"Its latest starts, stops and moves, the oldest first."`
}

// GroupOperation is a start, stop or move that an operator has ordered.
type GroupOperation struct {
	Verb    GroupVerb        `json:"verb"`
	Host    MemberID         `json:"host,omitzero" doc:"Where the group was to run."`
	Step    uint64           `json:"step" doc:"The step of the group's state that records the order."`
	Outcome OperationOutcome `json:"outcome,omitzero" enum:"succeeded,failed" doc:"It is missing until the operation has ended."`
	Reason  *Fact            `json:"reason,omitzero" doc:"Why it has failed, or what a success has left unproven."`
}

// GroupTopic is that of the internal events which tell what has become of groups. Their
// messages begin with "group NAME: " or "host NAME: ".
const GroupTopic = "group"

// GroupEvent is what a group is started for.
type GroupEvent string

// The events, which scripts find in CLP_EVENT in capital letters.
const (
	GroupStart    GroupEvent = "start"
	GroupFailover GroupEvent = "failover"
)

// GroupFailure is the failure of a group on a host, which ranks last for [GroupCalm] or until
// an operator wants the group there.
type GroupFailure struct {
	Host    MemberID  `json:"host"`
	At      time.Time `json:"at"`
	Why     string    `json:"why"`
	WhyFact *Fact     `json:"why_fact,omitzero"`
	// Grant under which it failed.
	Grant uint64 `json:"grant,omitempty"`
	// Lost: the host was lost, and not the group. It can run the group as soon as it is back.
	Lost bool `json:"lost,omitempty"`
}

// GroupHostState is what the log has of a host that may run groups.
type GroupHostState struct {
	Host MemberID `json:"host"`
	Step uint64   `json:"step"`
	// Barred: no group may run there, because of Why, until a person allows it. Final is what is
	// to be done with the host when its last group has gone; it is done once.
	Barred  bool       `json:"barred,omitempty"`
	Final   GroupFinal `json:"final,omitempty"`
	Since   time.Time  `json:"since,omitzero"`
	Why     string     `json:"why,omitempty"`
	By      string     `json:"by,omitempty"`
	WhyFact *Fact      `json:"why_fact,omitzero"`

	Pair        string       `json:"pair,omitzero" doc:"The pair of a host that is a node."`
	Agent       string       `json:"agent,omitzero" doc:"The ID of the agent whose identity the node reports with. It is empty before the first report."`
	Machine     string       `json:"machine,omitzero" doc:"Identifies the node's hardware or VM, so that a clone is refused."`
	Maintenance *Maintenance `json:"maintenance,omitzero" doc:"The node's latest maintenance."`

	Takeover    string `json:"takeover,omitzero" doc:"Identifies the latest forced takeover from this host's manager."`
	Unconfirmed bool   `json:"unconfirmed,omitzero" doc:"The host may still run groups from before that takeover, or a restore."`

	PeerUnchecked bool     `json:"peer_unchecked,omitzero" doc:"The node has not reported its peer since a part of the history was lost."`
	LostPeer      MemberID `json:"lost_peer,omitzero" doc:"The peer that the node has from a lost history, and keeps until that joins the pair or is confirmed off."`
}

// GroupPhase is how a group or a resource is on its host.
type GroupPhase string

// The phases.
const (
	GroupStopped  GroupPhase = "stopped"
	GroupStarting GroupPhase = "starting"
	GroupRunning  GroupPhase = "running"
	GroupStopping GroupPhase = "stopping"
	// GroupBroken: it could not be started, or has failed, and its restarts are used up.
	GroupBroken GroupPhase = "broken"
)

// GroupReport is what a host tells the leader of its groups, again and again.
type GroupReport struct {
	Host MemberID `json:"host"`
	// Instance is random for each start of the process that runs the groups.
	Instance string `json:"instance"`
	// Seen is the revision of the orders that the host has carried out or is carrying out, as
	// in [GroupOrders]; the leader answers at once when it has others. That a group is stopped
	// counts only together with orders that do not let it run.
	Seen string `json:"seen,omitempty"`
	// Groups are all that the host has had a grant for since, or finds left on it.
	Groups []GroupOnHost `json:"groups,omitempty"`
	// Done is the step of the host's state whose final action is about to be done.
	Done uint64 `json:"done,omitempty"`
	// Network has a node's checks of its own network. Those of a manager's host come from its controller.
	Network []CheckStatus `json:"network,omitempty"`
	// Peer has the host and the agent that a node exchanges promises with.
	Peer GroupPeer `json:"peer,omitzero"`
	// Leaving: the host is about to go down, or this process for good. It stops its groups, and
	// they are to go to another host at once.
	Leaving bool `json:"leaving,omitempty"`
	// Surveys means that the host answers [GroupOrder.Survey].
	Surveys bool `json:"surveys,omitempty"`
	// Virtual means that the host is a virtual machine, which cannot see that it is paused.
	Virtual bool `json:"virtual,omitzero"`
	// Stops has the latest [GroupOrder.Stopped] of each stopped group, also after a reboot.
	Stops map[string]time.Time `json:"stops,omitempty"`
	// Director is the state of the host's virtual services, in an internal format.
	Director json.RawMessage `json:"director,omitempty"`
}

// GroupOnHost is a group on its host.
type GroupOnHost struct {
	Group string     `json:"group"`
	Grant uint64     `json:"grant"`
	Phase GroupPhase `json:"phase"`
	Since time.Time  `json:"since"`
	// Problem says what is wrong. In phase broken, Monitor is the one that has failed, "" for a
	// resource that could not be started.
	Problem   string           `json:"problem,omitempty"`
	Monitor   string           `json:"monitor,omitempty"`
	Restarts  int              `json:"restarts,omitempty"` // on this host, by monitors
	Resources []ResourceOnHost `json:"resources,omitempty"`
	Monitors  []CheckStatus    `json:"monitors,omitempty"`
	// Resource is the resource that Problem is about, if any.
	Resource string `json:"resource,omitempty"`
	// Unfit: a monitor with Always fails, or a unit of the group is enabled, so that the group must
	// not be started here. In a status, the leader also sets it for a standby that is silent or barred,
	// or where the group has recently failed.
	Unfit     string `json:"unfit,omitempty"`
	UnfitFact *Fact  `json:"unfit_fact,omitzero"`
	// Stray: the host runs a part of the group by itself, or will from its next start on.
	Stray     string `json:"stray,omitempty"`
	StrayRuns bool   `json:"stray_runs,omitempty" doc:"That part is running, and not only enabled."`
	StrayFact *Fact  `json:"stray_fact,omitzero" doc:"The fact of stray."`
	Exempt    bool   `json:"exempt,omitempty" doc:"The host runs the group without a lease."`
	Overlaps  bool   `json:"overlaps,omitempty" doc:"Everything that the host runs of the group may overlap."`

	Revision uint64 `json:"revision,omitempty" doc:"The revision of the definition that the host runs."`

	Survey GroupSurvey `json:"survey,omitzero" doc:"What the host has observed of the resources."`
	// Neither Linked nor Unlinked is set until the host has found out.
	Linked   bool   `json:"linked,omitempty" doc:"The other host could renew the lease if no leader did."`
	Unlinked string `json:"unlinked,omitempty" doc:"Why it could not."`
	// Ended means that Resource had started before it failed.
	Ended bool `json:"ended,omitempty"`
	// Retrying means that the host will start the failed resources again. Retries counts those
	// attempts until the group has run for a minute.
	Retrying bool `json:"retrying,omitempty"`
	Retries  int  `json:"retries,omitempty"`
	// StopFailed says why the last stop had to be forced. Blocked means that the resource still runs.
	StopFailed string `json:"stop_failed,omitempty"`
	Blocked    bool   `json:"blocked,omitempty"`

	AwaitsVerdict string `json:"awaits_verdict,omitempty" doc:"The group is starting only because the sambamon or nfsmon of this resource has not passed a check yet."`

	// Held means that the host follows an operator's hold.
	Held bool `json:"held,omitempty"`
	// Mirror is the state of its drbd resource, also on the standby.
	Mirror MirrorCopy `json:"mirror,omitzero"`
}

// MirrorRecord is the log's record of which copies of a group's mirror are current.
type MirrorRecord struct {
	Resource string `json:"resource"`
	// Version is the group's step at the last change of the record.
	Version uint64 `json:"version"`
	// Outdated is the host whose copy may lack what was written after Since, or "".
	// Since is zero if the copy was outdated before the record began.
	Outdated MemberID  `json:"outdated,omitempty"`
	Since    time.Time `json:"since,omitzero"`
	// Written means that the other copy has been in use since the mark. Lost means that it was then
	// emptied or overwritten, so that neither copy is current.
	Written bool `json:"written,omitempty"`
	Lost    bool `json:"lost,omitempty"`
	// Request is the latest [MirrorCopy.Request] that was granted.
	Request string `json:"request,omitempty"`
	// Accept is the host whose copy an operator wants to continue with, until the leader decides.
	Accept MemberID `json:"accept,omitempty"`
	// Force lets the accepted copy be promoted although DRBD does not call it UpToDate.
	Force bool `json:"force,omitempty"`

	Accepted bool      `json:"accepted,omitzero" doc:"An operator has accepted the loss of the outdated copy."`
	Doubted  time.Time `json:"doubted,omitzero" doc:"From when the log lacks the mirror's history. It is set until the copies are in sync, or a loss is accepted."`
	Reverted MemberID  `json:"reverted,omitzero" doc:"The host that has gone back in time. It is set until the outdated copy is emptied for a full copy."`
}

// MirrorNote is what a host stores about its copy of a mirror, independently of the log.
type MirrorNote struct {
	Stamp     uint64    `json:"stamp" doc:"Starts at 1, and rises every few seconds while the copy is written to."`
	At        time.Time `json:"at,omitzero" doc:"A time shortly before the copy's latest stamped write."`
	PeerStamp uint64    `json:"peer_stamp,omitempty" doc:"The highest stamp that the other host has reported."`
	Alone     bool      `json:"alone,omitempty" doc:"The copy may have acknowledged writes that the other one lacks."`
}

// MirrorPeer is what the leader passes on of the other host's copy.
type MirrorPeer struct {
	Note MirrorNote `json:"note"`
	// Disk is empty unless that host is in contact, and its resource is up.
	Disk string `json:"disk,omitempty"`
}

// MirrorCopy is one host's view of a group's mirror.
type MirrorCopy struct {
	Resource string `json:"resource"`
	// Grant and Version are those that the host knew before it read DRBD's state.
	Grant   uint64 `json:"grant"`
	Version uint64 `json:"version"`
	// The states are in DRBD's words. They are empty while the resource is down or unreadable.
	Role        string `json:"role,omitempty"`
	Disk        string `json:"disk,omitempty"`
	PeerDisk    string `json:"peer_disk,omitempty"`
	Connection  string `json:"connection,omitempty"`
	Replication string `json:"replication,omitempty"`
	// Percent is how much of the device is in sync during a resynchronisation.
	Percent int `json:"percent,omitempty"`
	// Diverged is when this host saw the copies stop being in sync.
	Diverged time.Time `json:"diverged,omitzero"`
	// Suspended means that DRBD holds I/O until the other copy is marked outdated.
	Suspended bool `json:"suspended,omitempty"`
	// Request identifies a pending request for that mark.
	Request string `json:"request,omitempty"`
	// Problem says why the mirror cannot be used safely on this host.
	Problem *Fact `json:"problem,omitzero"`

	Note        MirrorNote `json:"note,omitzero" doc:"What the host has stored about its copy."`
	NoteProblem *Fact      `json:"note_problem,omitzero" doc:"Why the note cannot be stored."`
	WentBack    bool       `json:"went_back,omitempty" doc:"The other host has seen a higher stamp than this one has."`
	Emptied     bool       `json:"emptied,omitempty" doc:"The host has emptied its copy for a full copy, as the record demands."`
	Stalled     Duration   `json:"stalled,omitempty" doc:"For how long the disk has had requests and completed none."`
	DiffersKiB  uint64     `json:"differs_kib,omitempty" doc:"How much a verification has found to differ between the copies."`
}

// ResourceOnHost is a resource on its host.
type ResourceOnHost struct {
	Name    string     `json:"name"`
	Phase   GroupPhase `json:"phase"`
	Since   time.Time  `json:"since"`
	Problem string     `json:"problem,omitempty"`
	Verdict string     `json:"verdict,omitempty" doc:"What the sambamon or nfsmon of its script has found: expected, checking, passed, failing, paused, failed, exited or absent."`
}

// GroupSurvey is what a host has observed of a group's resources, also while it does not run the group.
type GroupSurvey struct {
	Request  uint64 `json:"request,omitempty" doc:"The leader's request that it answers, if any."`
	Revision uint64 `json:"revision,omitempty" doc:"The revision of the group's definition."`
	Complete bool   `json:"complete,omitempty" doc:"Every resource has answered since that request, and since the group last started here."`

	Answers []ResourceAnswer `json:"answers,omitempty" doc:"One for each resource that has answered."`
}

// ResourceAnswer is one host's observation of a resource.
type ResourceAnswer struct {
	Resource string   `json:"resource" doc:"The name of the resource."`
	Presence Presence `json:"presence,omitempty" doc:"running, stopped, unfit (it cannot run here) or unknown. It is empty while the group runs here."`
	Cause    *Fact    `json:"cause,omitzero" doc:"Explains any presence but stopped."`
	Warning  *Fact    `json:"warning,omitzero" doc:"Why a stop may leave part of the resource running."`
}

// Presence is whether a resource runs on a host.
type Presence string

// The presences.
const (
	PresenceRunning Presence = "running"
	PresenceStopped Presence = "stopped"
	// PresenceUnfit means that the resource does not run, and lacks something that its start needs.
	PresenceUnfit Presence = "unfit"
	// PresenceUnknown means that the host cannot tell.
	PresenceUnknown Presence = "unknown"
)

// GroupOrders are the leader's answer to a report.
type GroupOrders struct {
	// Lease is for how long, from the moment at which the host began to send its report, it
	// may run groups without another answer. Then it stops them, each within its time.
	Lease Duration `json:"lease"`
	// Revision names these orders.
	Revision string       `json:"revision"`
	Groups   []GroupOrder `json:"groups,omitempty"`
	// Final is to be done with the host, when it is not "", after its groups are stopped. Step
	// is that of the host's state, for [GroupReport.Done].
	Final GroupFinal `json:"final,omitempty"`
	Step  uint64     `json:"step,omitempty"`
	// Linger asks a host that is going down to wait, because the leader needs its manager's vote.
	Linger bool `json:"linger,omitempty"`
	// Pools are the scope members and drained servers of virtual services, in an internal
	// format. They do not affect Revision.
	Pools json.RawMessage `json:"pools,omitempty"`
	// Peer is the other node of a pair. The managers' hosts know each other without it.
	Peer GroupPeer `json:"peer,omitzero"`
}

// GroupPeer is the host with which a node exchanges promises.
type GroupPeer struct {
	Host MemberID `json:"host"`
	// Agent is the ID in its certificate, and Issuer the Ed25519 key that has signed that.
	Agent  string `json:"agent,omitempty"`
	Issuer []byte `json:"issuer,omitempty"`
	// Addresses are its IP addresses or host names.
	Addresses []string `json:"addresses,omitempty"`
}

// GroupOrder is for one group of a host. What a host runs without an order is to be stopped.
type GroupOrder struct {
	Group Group  `json:"group"`
	Grant uint64 `json:"grant"`
	// Run it, or else only make the looks of monitors with Always.
	Run   bool       `json:"run,omitempty"`
	Event GroupEvent `json:"event,omitempty"`
	// Within is that of the grant: how long the host has to stop it when the tenure ends,
	// whatever the definition has come to say.
	Within Duration `json:"within,omitempty"`
	// Overlaps, Exempt, Held and Lapsed are those of the [GroupState], for the host that is to run the group.
	Overlaps bool     `json:"overlaps,omitempty"`
	Exempt   bool     `json:"exempt,omitempty"`
	Held     bool     `json:"held,omitempty"`
	Lapsed   Duration `json:"lapsed,omitempty"`
	// Renewable lets the other host renew the lease while no leader does.
	Renewable bool `json:"renewable,omitempty"`
	// Revoked means that no host is to run the group under Grant any more.
	Revoked bool `json:"revoked,omitempty"`
	// Undecided means that the log has lost who may run the group, so a host keeps to its promises.
	Undecided bool `json:"undecided,omitempty"`
	// Stopped is the time of the group's state if an operator has stopped it. It does not affect Revision.
	Stopped time.Time `json:"stopped,omitzero"`
	// Survey, unless it is 0, identifies a request to observe every resource again.
	Survey uint64 `json:"survey,omitempty"`
	// Unwatched are the resources whose monitors are paused, so that their exit is no failure.
	Unwatched []string `json:"unwatched,omitempty"`
	// Checked is that of the [GroupState].
	Checked []string `json:"checked,omitempty"`
	// Mirror is that of the [GroupState]. MirrorHeld tells both hosts to leave DRBD as it is.
	Mirror     MirrorRecord `json:"mirror,omitzero"`
	MirrorHeld bool         `json:"mirror_held,omitempty"`
	// MirrorPeer is nil if the leader does not use the hosts' notes. It does not affect Revision.
	MirrorPeer *MirrorPeer `json:"mirror_peer,omitempty"`
}

// GroupStatus is a group with what is known of it now.
type GroupStatus struct {
	Group
	// BuiltIn: it is [ManagersGroup]. It has no definition, and all that can be done with it is
	// to move it.
	BuiltIn bool       `json:"built_in,omitempty"`
	State   GroupState `json:"state"`
	Nodes   []MemberID `json:"nodes,omitempty" doc:"The two nodes of its pair, if it has one."`
	// On are the reports of the hosts, none from a host that is not heard.
	On []GroupOnHostStatus `json:"on,omitempty"`
	// Problem says in a sentence why it does not run though it is wanted, or what is wrong.
	Problem     string `json:"problem,omitempty"`
	ProblemFact *Fact  `json:"problem_fact,omitzero"`
	// Need says in a sentence what a person must do about the group, "" for nothing.
	Need     string `json:"need,omitempty"`
	NeedFact *Fact  `json:"need_fact,omitzero"`

	MayRunOn MemberID `json:"may_run_on,omitempty" doc:"A silent host that may still run it from before a restore."`
}

// HostList is where the group may run, the preferred host first.
func (g *GroupStatus) HostList() []MemberID {
	if len(g.Hosts) == 0 && g.Pair != "" {
		return slices.Clone(g.Nodes)
	}
	return g.Group.HostList()
}

// GroupOnHostStatus is what the leader knows of a group on one host.
type GroupOnHostStatus struct {
	Host MemberID `json:"host"`
	// HeardAt is when the host reported last; zero when it has not since the leader leads.
	HeardAt time.Time `json:"heard_at,omitzero"`
	GroupOnHost
}

// GroupVerb is what a person can do with a group.
type GroupVerb string

// The verbs.
const (
	GroupVerbStart GroupVerb = "start" // on the host that is named, or the first that can
	GroupVerbStop  GroupVerb = "stop"
	GroupVerbMove  GroupVerb = "move"  // to the host that is named, or the other one
	GroupVerbClear GroupVerb = "clear" // forget failures, so that each host is tried again
)

// GroupOperator is the role that a person needs to say a word about a group. To move the
// managers takes as much as any switch.
func GroupOperator(name string) Role {
	if name == ManagersGroup {
		return RoleAdmin
	}
	return RoleOperator
}

// GroupWord is a person's word about a group.
type GroupWord struct {
	Verb GroupVerb `json:"verb"`
	Host MemberID  `json:"host,omitempty"`
	// Monitor is for the verbs pause and continue; "" means all.
	Monitor string `json:"monitor,omitempty"`
	// Force lets a move go on although a stop script fails.
	Force bool `json:"force,omitzero" since:"9"`
}

// What a group can be as a whole, beside the phases of a host.
const (
	// GroupMoving is one that its host stops for another host to start it.
	GroupMoving GroupPhase = "moving"
	// GroupWaiting is to run, and no host can run it.
	GroupWaiting GroupPhase = "waiting"
	// GroupUnheard has a host that the leader does not hear.
	GroupUnheard GroupPhase = "unheard"
)

// Whole is how the group is as a whole.
func (g *GroupStatus) Whole() GroupPhase {
	s := &g.State
	switch {
	case s.Host == "" && s.Wanted:
		return GroupWaiting
	case s.Host == "" && g.MayRunOn != "":
		return GroupUnheard
	case s.Host == "":
		return GroupStopped
	case s.Leaving && s.Wanted:
		return GroupMoving
	case s.Leaving:
		return GroupStopping
	}
	on, heard := g.There()
	switch {
	case !heard:
		return GroupUnheard
	case on.Grant != s.Grant || on.Phase == "" || on.Phase == GroupStopped:
		return GroupStarting // it has not begun yet
	default:
		return on.Phase
	}
}

// There is what its host says of it, and whether that was heard.
func (g *GroupStatus) There() (on GroupOnHostStatus, heard bool) {
	i := slices.IndexFunc(g.On, func(o GroupOnHostStatus) bool { return o.Host == g.State.Host })
	if i < 0 || g.On[i].HeardAt.IsZero() {
		return on, false
	}
	return g.On[i], true
}

// GroupPlace is where a group is, in short.
type GroupPlace struct {
	Group string     `json:"group"`
	Host  MemberID   `json:"host,omitempty"`
	Phase GroupPhase `json:"phase"`
	// Needs says what a person must do about it, "" for nothing.
	Needs     string `json:"needs,omitempty"`
	NeedsFact *Fact  `json:"needs_fact,omitzero"`
	// Unfit says why the other host could not take it over.
	Unfit     string `json:"unfit,omitempty"`
	UnfitFact *Fact  `json:"unfit_fact,omitzero"`
}

// GroupHostWord is a person's word about a host.
type GroupHostWord struct {
	// Barred: it is to run no groups until a person allows it. Those there go to the other host.
	Barred bool   `json:"barred"`
	Why    string `json:"why,omitempty"`
}

// GroupHistory finds the reports about a group among internal events, see [GroupNews].
func GroupHistory(name string) EventQuery {
	return EventQuery{Kinds: []Kind{KindInternal}, Text: fmt.Sprintf("%q", "group "+name)}
}

// GroupNews returns what an event reports about a group, and whether it does.
func GroupNews(e *Event, name string) (report string, ok bool) {
	if e.Trap.Own == nil || e.Trap.Own.Topic != GroupTopic {
		return "", false
	}
	return strings.CutPrefix(e.Trap.Message, "group "+name+": ")
}
