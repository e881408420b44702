package diagnosis

// Plan is what was found, and what mends it. It has steps, or a person has to do
// something, or time mends it, or nothing is wrong.
type Plan struct {
	Pattern Pattern `json:"pattern"`
	// Found says in a sentence what is wrong.
	Found string `json:"found"`
	// Steps are done in order.
	Steps []Step `json:"steps,omitempty"`
	// Loss says what is lost by them.
	Loss string `json:"loss,omitempty"`
	// Decisions lists what that loss will leave to an operator.
	Decisions []string `json:"decisions,omitempty"`
	// Vouch: something is, and the operator has to vouch for what nobody can check.
	Vouch bool `json:"vouch,omitempty"`
	// Person is what somebody has to do, here or elsewhere.
	Person string `json:"person,omitempty"`
	// Token: a join token is all that is missing.
	Token bool `json:"token,omitempty"`
	// Passes: it mends itself, or may do so within seconds.
	Passes bool `json:"passes,omitempty"`
}

// Over reports whether there is nothing left to mend.
func (p Plan) Over() bool { return p.Pattern == Healthy || p.Pattern == Announced }

// Pattern names a failure.
type Pattern string

// The closed set of patterns.
const (
	Healthy     Pattern = "healthy"
	Announced   Pattern = "maintenance"    // only a manager in maintenance is missing
	NotRunning  Pattern = "not-running"    // no controller runs here
	GivenUp     Pattern = "given-up"       // its manager ended too often
	Resting     Pattern = "resting"        // an operator's work broke off
	Ending      Pattern = "ending"         // the manager ends again and again
	Starting    Pattern = "starting"       //
	Empty       Pattern = "empty"          // the data directory is lost
	Damaged     Pattern = "damaged"        // it is of no more use
	Newer       Pattern = "newer"          // it needs a newer version
	Older       Pattern = "older"          // its data is from before the last release
	Full        Pattern = "storage-full"   //
	Replaced    Pattern = "replaced"       // another host has joined in its place
	Behind      Pattern = "catching-up"    // this manager or the other one was away
	Elsewhere   Pattern = "elsewhere"      // the other host needs mending
	Alone       Pattern = "alone"          // the same, and this one alone has everything
	Different   Pattern = "different"      // the databases differ
	NoLeader    Pattern = "no-leader"      // a majority is missing
	NotAHolder  Pattern = "not-a-holder"   // the other one has worked alone, and is gone
	VoteGone    Pattern = "vote-lost"      // the register's record is gone or an older one
	VoteUnheard Pattern = "vote-silent"    // the register does not answer, or cannot read its record
	ThirdGone   Pattern = "third-member"   // the third member needs mending
	Troubled    Pattern = "manager-failed" // the manager tries again
)

// Action is a step that package internal/manager/repair knows how to do.
type Action string

// The actions.
const (
	Rest       Action = "rest"         // end the manager process, and keep it from starting
	Resume     Action = "resume"       // let it start
	Start      Action = "start"        // start the controller
	SetAside   Action = "set-aside"    // move the member's files aside
	Join       Action = "join"         // join anew in the same place
	Seize      Action = "seize"        // make this manager the only holder
	GiveUpPeer Action = "give-up-peer" // open old data without the other manager
	RenewVote  Action = "renew-vote"   // make the register's record anew
	MoveVote   Action = "move-vote"    // use another register
)

// Step is one action with the sentence that tells an operator of it.
type Step struct {
	Do   Action `json:"do"`
	Text string `json:"text"`
}
