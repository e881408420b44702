package futago

import (
	"encoding/json"
	"net/netip"
	"time"
)

// DefaultAwakePort is the UDP port where an agent waits for the datagram that makes it
// poll now.
const DefaultAwakePort = 24005

// Agent is an enrolled agent: a certificate and what it is good for.
type Agent struct {
	// ID is random and stands in the agent's certificate.
	ID   string `json:"id"`
	Name string `json:"name"`
	// Facilities are all that it may act for. With none, it may act for the nodes whose
	// names and addresses fit its host, as far as that is still called by one of KnownAs.
	Facilities []FacilityID `json:"facilities,omitempty"`
	// KnownAs are the host's names when it was enrolled. So who gets hold of one host cannot
	// take the place of others.
	KnownAs    []string  `json:"known_as,omitempty"`
	EnrolledAt time.Time `json:"enrolled_at"`
	EnrolledBy string    `json:"enrolled_by"` // who made the token
	ExpiresAt  time.Time `json:"expires_at"`  // of the certificate
	// Host is nil until an agent from before cluster version 9 has polled.
	Host *AgentHost `json:"host,omitzero" since:"9"`
}

// AgentHost tells an agent's host from others with the same name.
type AgentHost struct {
	// Addresses are those that the agent has reported At that time.
	Addresses []netip.Addr `json:"addresses,omitzero"`
	At        time.Time    `json:"at,omitzero"`
	// Nodes are those that an agent with an ordinary token has served.
	Nodes []FacilityID `json:"nodes,omitzero"`
	// Twins have come later, with the name and address of one of Nodes. Each waits for its own agent.
	Twins []FacilityID `json:"twins,omitzero"`
}

// AgentPoll is what an agent says of itself each time it asks for topics.
type AgentPoll struct {
	// Instance is random and new with each start of the agent's process.
	Instance  string    `json:"instance"`
	StartedAt time.Time `json:"started_at"`
	Version   string    `json:"version"`
	Platform  Platform  `json:"platform"`
	Now       time.Time `json:"now"` // the agent's clock
	// HostNames and Addresses are the host's. A host name from the configuration stands
	// alone there.
	HostNames []string     `json:"host_names"`
	Addresses []netip.Addr `json:"addresses"`
	// Facilities, when there are any, are what the agent serves, whatever its host is called.
	Facilities []FacilityID `json:"facilities,omitempty"`
	// Capabilities name the features that the agent supports. The first release reports none.
	Capabilities []string `json:"capabilities,omitempty"`
	// AwakePort is 0 when the agent listens for no datagrams.
	AwakePort uint16 `json:"awake_port,omitempty"`
	// Runs are those that the agent has in hand: running, or with a result under way.
	Runs []string `json:"runs,omitempty"`
	// Watching is the revision of the [WatchOrder] that it goes by, "" for none.
	Watching string `json:"watching,omitempty"`
	// Monitoring is the revision of the agent's monitoring plan, "" for none.
	Monitoring string `json:"monitoring,omitempty"`
	// RealServer is the revision of the agent's load balancer plan, "" for none.
	RealServer string `json:"real_server,omitempty"`
	// Hold is how long the answer may wait for something to do, 0 for not at all. The
	// next poll comes that much, and Interval, later at most.
	Hold     Duration `json:"hold,omitempty"`
	Interval Duration `json:"interval"`
	// Park is how long a manager that does not lead may keep the poll, to answer it when it leads.
	// With 0 it refuses the poll.
	Park Duration `json:"park,omitempty"`
	// Trial asks for nothing but what the agent would serve. It is answered at once, and
	// neither ends nor begins anything, whether the agent runs or not.
	Trial bool `json:"trial,omitempty"`
	// Stopping accompanies Trial, and says that this process is being stopped in order.
	Stopping bool `json:"stopping,omitempty"`
	// Shutdown accompanies Stopping if the whole host goes down. It is "reboot" or "poweroff".
	Shutdown string `json:"shutdown,omitempty"`
	// Newest is the latest start that a leader has granted to the agent.
	Newest RunReceipt `json:"newest,omitzero"`
	// Lost is the latest [AgentOrders.Lost] that it has taken.
	Lost Period `json:"lost,omitzero"`
}

// AgentOrders answers an [AgentPoll].
type AgentOrders struct {
	// Facilities are the nodes that this agent serves.
	Facilities []FacilityID `json:"facilities"`
	// Problem says why there are none, or not all that were asked for.
	Problem string    `json:"problem,omitempty"`
	Topics  []Topic   `json:"topics,omitempty"`
	Now     time.Time `json:"now"` // the manager's clock
	// Managers are where the agents' API is, host:port, in the order of trying. With [PollParked], it
	// is the one that leads, if that is known.
	Managers []string `json:"managers,omitempty"`
	// Spread keeps thousands from coming to the next manager at once: when a manager does
	// not answer or leads no more, each waits a random part of this before it asks again.
	Spread Duration `json:"spread,omitempty"`
	// Instead of orders, an agent with [AgentPoll.Park] may hear that there are none from here.
	Instead PollEnd `json:"instead,omitempty"`
	// Term is the leader's Raft term, or 0 if it is unknown.
	Term uint64 `json:"term,omitempty"`
	// Prompted tells a trial poll that the running agent's own poll is answered without delay.
	Prompted bool `json:"prompted,omitempty"`
	// Registers tells a trial poll which node a registration rule will add for the host.
	Registers FacilityID `json:"registers,omitempty"`
	// Lost is a part of the history that the managers lack. The agent sends what it remembers of it.
	Lost Period `json:"lost,omitzero"`
}

// PollEnd is how a poll ends without orders.
type PollEnd string

// The ends of polls without orders.
const (
	// PollParked is said by a manager that does not lead. It keeps the next poll, too.
	PollParked PollEnd = "parked"
	// PollReplaced is said when a newer poll of the same process has come to the same manager,
	// which has several addresses then.
	PollReplaced PollEnd = "replaced"
)

// Topic is an order for the agent of a facility. It is kept in the log, and comes with
// each poll until the agent has acted on it: by asking for the start of the run, or by
// reporting its end.
type Topic struct {
	// Number is that of the log entry that made it, and a count within it.
	Number   string     `json:"number"`
	Facility FacilityID `json:"facility"`
	// Exactly one of the following is set.
	Run  *RunOrder  `json:"run,omitempty"`
	Stop *StopOrder `json:"stop,omitempty"`
	// Follow asks for a run's output as it is written. It is not kept in the log.
	Follow *FollowOrder `json:"follow,omitempty"`
	// Watch is for all nodes of the agent, and not kept in the log either.
	Watch *WatchOrder `json:"watch,omitempty"`
	// Monitors tells the agent to fetch its monitoring plan. It is not kept in the log.
	Monitors bool `json:"monitors,omitempty"`
	// RealServer tells the agent to fetch its load balancer plan. It is not kept in the log.
	RealServer bool `json:"real_server,omitempty"`
	// FileCheck is the JSON of a file to check for a run on another node. It is not kept in the log.
	FileCheck string `json:"file_check,omitempty"`
}

// RunOrder has an agent run something once.
type RunOrder struct {
	// Run names this run for ever: nothing else is ever ordered under that name. At most
	// 200 characters, none below U+0021.
	Run string `json:"run"`
	// Session and Job are for people, who see them in the process's environment.
	Session string `json:"session"`
	Job     string `json:"job"`
	// Command is a line for the shell. With Script, it is the program that gets the
	// script's file as its last argument, "" for the system's own shell.
	Command string `json:"command,omitempty"`
	Script  string `json:"script,omitempty"`
	// Task stands in place of a command: a [JobTask], which the agent reads strictly. One of an
	// older version must refuse what it does not know, and not do half of it.
	Task json.RawMessage `json:"task,omitempty"`
	// User runs it, "" for the agent's own. Login runs it in that user's login shell.
	User      string            `json:"user,omitempty"`
	Login     bool              `json:"login,omitempty"`
	Directory string            `json:"directory,omitempty"`
	Env       map[string]string `json:"env,omitempty"`
	// KeepOutput is how many bytes of the end of each stream the result has, at most
	// [MaxKeptOutput]. OutputFile takes everything, on the node itself.
	KeepOutput int    `json:"keep_output"`
	OutputFile string `json:"output_file,omitempty"`
	AppendFile bool   `json:"append_file,omitempty"`
	// StopCommand ends it when a stop is ordered; with "", the process group gets SIGTERM,
	// and SIGKILL after Grace.
	StopCommand string   `json:"stop_command,omitempty"`
	Grace       Duration `json:"grace,omitempty"`
	// ScriptBytes marks a script that is not UTF-8. The manager sets it on delivery, so that
	// an agent that cannot restore the bytes refuses the run.
	ScriptBytes bool `json:"script_bytes,omitzero"`
	// Input is the standard input of Command in base64, sealed. The manager moves both into a script on delivery.
	Input string `json:"input,omitzero" since:"9"`
	// Shell runs Command and StopCommand. The manager moves it into them on delivery.
	Shell string `json:"shell,omitzero"`
	// SecretValues names the variables whose values in the output are secret. An agent that cannot
	// mask them refuses the run.
	SecretValues []string `json:"secret_values,omitzero"`
	// Strict makes a failure of any of its commands count. The manager moves it into Command on delivery.
	Strict bool `json:"strict,omitzero" since:"9"`
}

// MaxKeptOutput bounds what a result has of one stream, in bytes.
const MaxKeptOutput = 64 << 10

// MaxFilePart bounds a part of the files that a transfer brings to the managers, in bytes.
const MaxFilePart = 4 << 20

// StopOrder has an agent end a run.
type StopOrder struct {
	Run string `json:"run"`
}

// FollowOrder has an agent send a run's output from a place on, until a time. It comes
// again under the same number with a later time; under another number it begins anew.
type FollowOrder struct {
	Run   string      `json:"run"`
	From  OutputPlace `json:"from"`
	Until time.Time   `json:"until"`
}

// RunStart asks whether a run may start now. The first request that the log sees wins:
// its repetitions get the same answer, others are refused.
type RunStart struct {
	Run      string     `json:"run"`
	Facility FacilityID `json:"facility"`
	// Request is random, and the same in each repetition.
	Request  string `json:"request"`
	Instance string `json:"instance"`
	// Agent is who asks. The manager fills it in.
	Agent string    `json:"agent,omitempty"`
	At    time.Time `json:"at"`
	// Newest is as in [AgentPoll]. It is checked before the grant, and not logged.
	Newest RunReceipt `json:"newest,omitzero"`
}

// RunReceipt is an agent's proof that a leader has granted it a start. A leader whose log has
// never held that start has gone back in time.
type RunReceipt struct {
	Run     string `json:"run,omitempty"`
	Request string `json:"request,omitempty"`
	Agent   string `json:"agent,omitempty"`
	// Work is the piece of work that the run's job belongs to, if any.
	Work string `json:"work,omitempty"`
	// At is the time of the grant in the log.
	At time.Time `json:"at,omitzero"`
}

// RunGrant answers a [RunStart].
type RunGrant struct {
	Granted bool   `json:"granted"`
	Reason  string `json:"reason,omitempty"` // when it is not
	// Receipt is zero if the leader could not read the run.
	Receipt RunReceipt `json:"receipt,omitzero"`
}

// RunEnd is how a run ended.
type RunEnd string

// The ends of a run.
const (
	RunExited     RunEnd = "exited"      // with ExitCode
	RunSignalled  RunEnd = "signalled"   // by Signal
	RunNotStarted RunEnd = "not-started" // certainly; Detail says why
	// RunIndeterminate is a run that may or may not have started or ended. It is never
	// repeated without a person; Detail has the evidence.
	RunIndeterminate RunEnd = "indeterminate"
)

// RunResult is what an agent reports of a run, as often as it takes until a manager has
// committed it.
type RunResult struct {
	Run      string     `json:"run"`
	Facility FacilityID `json:"facility"`
	// Request is that of the agent's [RunStart], whether it has asked or not. With two agents
	// for one node, it tells whose result counts.
	Request  string `json:"request,omitempty"`
	End      RunEnd `json:"end"`
	ExitCode int    `json:"exit_code,omitempty"`
	Signal   string `json:"signal,omitempty"`
	Detail   string `json:"detail,omitempty"`
	// StartedAt and EndedAt are times of the agent's clock, Elapsed is by a clock that
	// nobody sets.
	StartedAt time.Time `json:"started_at,omitzero"`
	EndedAt   time.Time `json:"ended_at,omitzero"`
	Elapsed   Duration  `json:"elapsed,omitempty"`
	Stdout    Output    `json:"stdout"`
	Stderr    Output    `json:"stderr"`
	// Captured has the values that the job's patterns found in all of standard output.
	// It is nil if the agent did not search.
	Captured map[string]string `json:"captured,omitzero"`
	// WholeValues says that no captured value is cut. TooLong names the variables that are left out instead.
	WholeValues bool     `json:"whole_values,omitzero"`
	TooLong     []string `json:"too_long,omitzero"`
	// OutputIncomplete says that the order's output file lacks some of the output.
	OutputIncomplete bool `json:"output_incomplete,omitzero"`
	// Forbidden says that the host's agent.toml did not let the run start.
	Forbidden bool `json:"forbidden,omitzero"`
}

// AgentToken is what a token for agents allows. The managers recognise it by their key
// and keep no list of them, so that each is good at either.
type AgentToken struct {
	ID string `json:"id"` // random
	// Agents is how many it admits.
	Agents int `json:"agents"`
	// Facilities become those of [Agent].
	Facilities []FacilityID `json:"facilities,omitempty"`
	CreatedBy  string       `json:"created_by"`
	ExpiresAt  time.Time    `json:"expires_at"`
	// Replace lets a host take the place of an agent that has its name and addresses.
	Replace bool `json:"replace,omitzero" since:"9"`
}

// Enrolment asks for an agent's certificate.
type Enrolment struct {
	// Token is the line that futago token agent printed. An agent that shows its
	// certificate sends none, and gets a new one in time.
	Token string `json:"token,omitempty"`
	// Name is for people: what the host is called.
	Name string `json:"name,omitempty"`
	// HostNames are those that its polls will have, see [Agent.KnownAs].
	HostNames []string `json:"host_names,omitempty"`
	// Addresses are the host's, and Former is the agent that its data directory has held.
	Addresses []netip.Addr `json:"addresses,omitempty"`
	Former    string       `json:"former,omitempty"`
	CSR       string       `json:"csr"` // PKCS #10, PEM; of the key alone
}

// Enrolled answers an [Enrolment].
type Enrolled struct {
	ID          string `json:"id"`
	Certificate string `json:"certificate"` // PEM, the agent's own first
	CA          string `json:"ca"`          // PEM; who shows a certificate of it is a manager
	// Managers are where the agents' API is, host:port, in the order of trying.
	Managers []string `json:"managers"`
}

// AgentStatus is an enrolled agent as the leading manager sees it.
type AgentStatus struct {
	Agent
	Connected bool `json:"connected"`
	// Since is when it came, or when its last poll ended if it is not connected; zero when it
	// has not come since that manager leads.
	Since time.Time `json:"since,omitzero"`
	// Address is where its connection comes from: behind NAT, not the host's own.
	Address   netip.Addr   `json:"address,omitzero"`
	HostNames []string     `json:"host_names,omitempty"`
	Addresses []netip.Addr `json:"addresses,omitempty"`
	Version   string       `json:"version,omitempty"`
	Platform  Platform     `json:"platform,omitempty"`
	StartedAt time.Time    `json:"started_at,omitzero"`
	// ClockOffset is its clock minus the manager's.
	ClockOffset Duration `json:"clock_offset,omitempty"`
	// Capabilities name the features that the agent supports.
	Capabilities []string `json:"capabilities,omitempty"`
	// Serves are the nodes that get their orders from it now.
	Serves []FacilityID `json:"serves,omitempty"`
	// Problem says why there are none, and what else is wrong.
	Problem string `json:"problem,omitempty"`
	// MayServe are the nodes that it is enrolled for, whether or not it is connected.
	MayServe []FacilityID `json:"may_serve,omitempty"`
}
