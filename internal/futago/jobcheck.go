package futago

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// Bounds of a unit.
const (
	MaxJobs      = 5000      // in all, nets included
	MaxJobDepth  = 16        // nets within nets
	MaxJobScript = 256 << 10 // bytes
	MaxJobWait   = Duration(31 * 24 * time.Hour)

	MaxJobVariables  = 1000
	MaxJobConditions = 50_000 // in all
	MaxJobDeadlines  = 20     // of one job
)

// Validate names the first thing that is wrong with a unit. Whether nodes, calendars,
// queues and other units exist is not looked at.
func (u *JobUnit) Validate() error {
	if u.Jobs == nil || u.When != nil {
		return Errorf(CodeInvalid, "unit %q must be a plain job net", u.ID).WithAction("give it jobs; conditions are for the jobs in it")
	}
	if _, err := time.LoadLocation(u.TimeZone); err != nil || u.TimeZone == "Local" { // that is another one on each host
		return inField("time_zone", Errorf(CodeInvalid, "time_zone %q is unknown", u.TimeZone).WithAction(`use an IANA name like "Asia/Tokyo"`))
	}
	if n := len(u.Variables); n > MaxJobVariables {
		return Errorf(CodeInvalid, "there are %d variables", n).WithAction("use at most %d", MaxJobVariables)
	}
	if u.EveryRun && u.LatestOnly {
		return inField("latest_only", Errorf(CodeInvalid, "every_run and latest_only exclude each other"))
	}
	if u.Alone && u.Parallel {
		return inField("parallel", Errorf(CodeInvalid, "alone and parallel exclude each other"))
	}
	if u.IfBusy != "" && (u.IfBusy != "wait" || !u.Alone) {
		return inField("if_busy", Errorf(CodeInvalid, "if_busy can only be wait, together with alone: true"))
	}
	c := jobCheck{unit: u, jobs: map[JobID]*Job{}, perNode: map[string]bool{}}
	if err := c.collect(&u.Job, 0); err != nil {
		return err
	}
	for i := range u.Variables {
		c.perNode[u.Variables[i].Name] = u.Variables[i].PerNode
		if err := c.variable(i); err != nil {
			return fmt.Errorf("variable %q: %w", u.Variables[i].Name, err)
		}
	}
	if err := c.net(&u.Job, nil); err != nil {
		return err
	}
	return c.circle()
}

// jobCheck validates a unit.
type jobCheck struct {
	unit       *JobUnit
	jobs       map[JobID]*Job
	perNode    map[string]bool // by variable
	conditions int
}

// collect makes sure that ids are right before anything refers to them.
func (c *jobCheck) collect(j *Job, depth int) error {
	ids := []JobID{j.ID}
	if j.Transfer != nil {
		ids = append(ids, j.ID+"."+JobSend, j.ID+"."+JobReceive)
	}
	for _, id := range ids {
		switch {
		case id == "":
			return inField("id", Errorf(CodeInvalid, "the unit or one of its jobs has no id"))
		case !id.Valid():
			return inField("id", Errorf(CodeInvalid, "%q is not a valid job ID", id).WithAction("use 1 to 64 letters, digits and . _ -, a letter or digit first"))
		case c.jobs[id] != nil:
			return inField("id", Errorf(CodeInvalid, "job %q appears twice in the unit", id))
		}
		c.jobs[id] = j
	}
	if depth > MaxJobDepth || len(c.jobs)-1 > MaxJobs { // the unit itself is not one of them
		return Errorf(CodeInvalid, "job %q: there are more than %d jobs, or more than %d nested nets", j.ID, MaxJobs, MaxJobDepth).
			WithAction("put a part into a unit of its own, and start that")
	}
	for i := range j.Jobs {
		if err := c.collect(&j.Jobs[i], depth+1); err != nil {
			return err
		}
	}
	return nil
}

// net checks a job and all within; siblings are the jobs of its own net.
func (c *jobCheck) net(j *Job, siblings []Job) error {
	for _, check := range [...]func(*Job) error{c.kind, c.place, c.times, c.course, c.texts, c.undoes, c.runLimits, c.shell, c.ownValues} {
		if err := check(j); err != nil {
			return jobFault{j.ID, err}
		}
	}
	if j.When != nil {
		if err := c.condition(j.When, j.ID, siblings, 0); err != nil {
			return jobFault{j.ID, inField("when", err)}
		}
	}
	for i := range j.Jobs {
		if err := c.net(&j.Jobs[i], j.Jobs); err != nil {
			return err
		}
	}
	return nil
}

// undoes checks the job that a clean-up names.
func (c *jobCheck) undoes(j *Job) error {
	if j.Undoes == "" {
		return nil
	}
	other := c.jobs[j.Undoes]
	if other == nil || containsJob(other, j.ID) || containsJob(j, j.Undoes) {
		return inField("undoes", Errorf(CodeInvalid, "undoes names %q, which is not another job of this unit", j.Undoes))
	}
	return nil
}

// containsJob reports whether a job is the one with an ID, or a net around it.
func containsJob(j *Job, id JobID) bool {
	return j.ID == id || slices.ContainsFunc(j.Jobs, func(inner Job) bool { return containsJob(&inner, id) })
}

// kind wants exactly one thing to do, and that complete.
func (c *jobCheck) kind(j *Job) error {
	kinds := 0
	for _, set := range [...]bool{
		j.Run != nil, j.File != nil, j.Transfer != nil, j.HTTP != nil, j.Monitor != nil, !j.Balancer.IsZero(), j.Approval != nil, j.Start != nil, j.Jobs != nil,
	} {
		if set {
			kinds++
		}
	}
	missing := func(field, what string) error { return inField(field, Errorf(CodeInvalid, "%s is missing", what)) }
	switch {
	case kinds != 1:
		return Errorf(CodeInvalid, "it specifies %d actions", kinds).
			WithAction("give it one of run, file, transfer, http, monitor, lb, approval, start and jobs")
	case j.Run != nil && j.Run.Command == "" && j.Run.Script == "":
		return missing("run.command", "the command")
	case j.Run != nil && len(j.Run.Script) > MaxJobScript:
		return inField("run.script", Errorf(CodeInvalid, "the script has %d bytes", len(j.Run.Script)).WithAction("use at most %d, or a file on the node", MaxJobScript))
	case j.Run != nil && (j.Run.KeepOutput < 0 || j.Run.KeepOutput > MaxKeptOutput):
		return inField("run.keep_output", Errorf(CodeInvalid, "keep_output %d is out of range", j.Run.KeepOutput).WithAction("use 0 to %d; output_file takes everything", MaxKeptOutput))
	case j.Run != nil:
		return inField("run.env", CheckEnv(j.Run.Env))
	case j.File != nil && j.File.Path == "":
		return missing("file.path", "the path")
	case j.Transfer != nil && j.Transfer.Path == "":
		return missing("transfer.path", "the path")
	case j.File != nil && !slices.Contains([]string{"", "exists", "created", "changed", "deleted"}, j.File.Event):
		return inField("file.event", Errorf(CodeInvalid, "event %q of a file is unknown", j.File.Event).WithAction("use exists, created, changed or deleted"))
	case j.Transfer != nil && j.Transfer.From == "":
		return missing("transfer.from", "from or the directory")
	case j.Transfer != nil && j.Transfer.Directory == "":
		return missing("transfer.directory", "from or the directory")
	case j.Transfer != nil && (j.Transfer.Step != "" || j.Transfer.Sender != ""):
		return Errorf(CodeInvalid, "step and sender of a transfer are reserved for sessions").WithAction("leave them out")
	case j.Transfer != nil && j.Transfer.Mode != "":
		if mode, err := strconv.ParseUint(j.Transfer.Mode, 8, 32); err != nil || mode > 0o7777 {
			return inField("transfer.mode", Errorf(CodeInvalid, "mode %q is not valid", j.Transfer.Mode).WithAction(`write it like "0644"`))
		}
	case j.HTTP != nil && !strings.HasPrefix(j.HTTP.URL, "http://") && !strings.HasPrefix(j.HTTP.URL, "https://"):
		return inField("http.url", Errorf(CodeInvalid, "%q is not a valid URL", j.HTTP.URL).WithAction("begin it with http:// or https://"))
	case j.Monitor != nil && j.Monitor.Name == "":
		return missing("monitor.name", "the monitor's name")
	case !j.Balancer.IsZero() && (j.Balancer.Drain == "") == (j.Balancer.Enable == ""):
		return inField("lb.drain", Errorf(CodeInvalid, "lb needs either drain or enable").WithAction("write it like lb: {drain: GROUP}"))
	case j.Balancer.Timeout != 0 && (j.Balancer.Timeout < 0 || j.Balancer.Timeout >= cmp.Or(j.StartWithin, DefaultJobStart)):
		return inField("lb.timeout", Errorf(CodeInvalid, "the timeout of lb must be positive and shorter than start_within").WithAction("raise start_within, which defaults to 10m"))
	case j.Approval != nil && j.Approval.Question == "":
		return missing("approval.question", "the question")
	case j.Approval != nil && j.Approval.Binding && len(j.Approval.Users) == 0:
		return inField("approval.users", Errorf(CodeInvalid, "a binding approval needs users"))
	case j.Start != nil && !j.Start.Unit.Valid():
		return missing("start.unit", "the unit to start")
	case j.Jobs != nil && len(j.Jobs) == 0:
		return Errorf(CodeInvalid, "the net is empty")
	}
	return nil
}

// place checks where it runs.
func (c *jobCheck) place(j *Job) error {
	onNodes := j.OnNodes()
	switch {
	case onNodes && j.On == "":
		return inField("on", Errorf(CodeInvalid, "it has no target node").WithAction("name a node or scope in on"))
	case !onNodes && (j.On != "" || j.Nodes != "" || j.StartWithin != 0):
		return inField("on", Errorf(CodeInvalid, "this kind of job does not run on a node").WithAction("leave out on, nodes and start_within"))
	case !slices.Contains([]JobNodes{"", JobOnAll, JobOnFailover, JobOnAny}, j.Nodes):
		return inField("nodes", Errorf(CodeInvalid, "nodes %q is unknown", j.Nodes).WithAction("use all, failover or any"))
	case j.Transfer != nil && j.Nodes != "" && j.Nodes != JobOnAll:
		return inField("nodes", Errorf(CodeInvalid, "files go to all nodes").WithAction("leave out nodes"))
	case j.Queue != "" && containsQueue(j, j.Queue):
		// A net that keeps a place while its jobs wait for one can wait for ever.
		return inField("queue", Errorf(CodeInvalid, "it holds a slot of queue %s, which a job in it would wait for", j.Queue).WithAction("name the queue on the net or on its jobs, not both"))
	}
	return nil
}

// runLimits checks the limits that apply to each run of a job.
func (*jobCheck) runLimits(j *Job) error {
	switch {
	case j.Timeout != 0 && !j.OnNodes():
		return inField("timeout", Errorf(CodeInvalid, "timeout limits a run on a node, and this job has none").
			WithAction("put it on the jobs that run on nodes, or use a deadline"))
	case j.AtOnce < 0:
		return inField("at_once", Errorf(CodeInvalid, "at_once %d is out of range", j.AtOnce).WithAction("use 1 or more"))
	case j.AtOnce > 0 && !runsOnAllNodes(j):
		return inField("at_once", Errorf(CodeInvalid, "at_once requires a job that runs on all its nodes").WithAction("leave out at_once, or nodes"))
	}
	return inField("timeout", wait("timeout", j.Timeout))
}

func runsOnAllNodes(j *Job) bool { return j.OnNodes() && (j.Nodes == "" || j.Nodes == JobOnAll) }

// runsOnEachNode reports whether the unit has such a job.
func (c *jobCheck) runsOnEachNode(id JobID) bool {
	return c.jobs[id] != nil && runsOnAllNodes(c.jobs[id])
}

// shell checks the interpreter of a command.
func (*jobCheck) shell(j *Job) error {
	switch {
	case j.Run == nil || j.Run.Shell == "":
		return nil
	case j.Run.Script != "" && j.Run.Command != "":
		return inField("run.shell", Errorf(CodeInvalid, "both shell and command name the script's interpreter").WithAction("leave out command"))
	case strings.TrimSpace(j.Run.Shell) == "" || strings.ContainsAny(j.Run.Shell, ";&|<>(){}$`#'\"\n\r\x00"):
		return inField("run.shell", Errorf(CodeInvalid, "%q is not a program with options", j.Run.Shell).WithAction(`write it like "bash" or "/bin/bash -eu"`))
	}
	return nil
}

// ownValues refuses a variable with a value for each node where no node is known.
func (c *jobCheck) ownValues(j *Job) error {
	var names []string
	j.When.Each(func(w *JobCondition) { names = append(names, w.Variable) })
	for _, p := range ParseJobText(j.On) {
		names = append(names, p.Variable)
	}
	if !j.OnNodes() || j.Transfer != nil {
		names = append(names, jobVariables(j)...)
	}
	for _, name := range names {
		if c.perNode[name] {
			return Errorf(CodeInvalid, "variable %q has a value for each node, and cannot be read here", name).
				WithAction("use it in a command, a file job or an HTTP request")
		}
	}
	return nil
}

func containsQueue(net *Job, queue string) bool {
	for i := range net.Jobs {
		if j := &net.Jobs[i]; j.Queue == queue || containsQueue(j, queue) {
			return true
		}
	}
	return false
}

// CheckEnv names a variable that no environment of a process can have.
func CheckEnv(env map[string]string) error {
	for _, name := range slices.Sorted(maps.Keys(env)) {
		if name == "" || strings.ContainsAny(name, "=\x00") || strings.Contains(env[name], "\x00") {
			return Errorf(CodeInvalid, "%q is not a valid environment variable name", name).WithAction("remove = and NUL bytes")
		}
	}
	return nil
}

// times checks how long its runs may take for what they do.
func (c *jobCheck) times(j *Job) error {
	errs := []error{inField("start_within", wait("start_within", j.StartWithin))}
	switch {
	case j.Run != nil:
		errs = append(errs, inField("run.grace", wait("grace", j.Run.Grace)))
	case j.File != nil:
		errs = append(errs, inField("file.settled", wait("settled", j.File.Settled)), inField("file.timeout", wait("timeout", j.File.Timeout)))
	case j.HTTP != nil:
		errs = append(errs, inField("http.timeout", wait("timeout", j.HTTP.Timeout)))
	}
	return cmp.Or(errs...)
}

// OnNodes reports whether the job runs on nodes by itself.
func (j *Job) OnNodes() bool {
	return j.Run != nil || j.File != nil || j.Transfer != nil || j.HTTP != nil || j.Monitor != nil || !j.Balancer.IsZero()
}

// course checks what happens over time and in the end.
func (c *jobCheck) course(j *Job) error {
	for _, what := range j.Notify {
		if what != "start" && what != "end" && what != "failure" && what != "late" && what != "output" {
			return inField("notify", Errorf(CodeInvalid, "notify: %q is not start, end, failure, late or output", what))
		}
		if what == "output" && !slices.Contains(j.Notify, "end") {
			return inField("notify", Errorf(CodeInvalid, "notify: output belongs to the message of the end").WithAction("add end to the list"))
		}
	}
	if j.Ends != nil {
		if err := j.Ends.Normal.validate(); err != nil {
			return inField("ends.normal", err)
		}
		if err := j.Ends.Warning.validate(); err != nil {
			return inField("ends.warning", err)
		}
	}
	for _, id := range j.DecidedBy {
		if !slices.ContainsFunc(j.Jobs, func(x Job) bool { return x.ID == id }) {
			return inField("decided_by", Errorf(CodeInvalid, "decided_by names %q, which is not a job of this net", id))
		}
	}
	if r := j.Repeat; r != nil {
		if r.Times < 2 || r.Times > 1000 {
			return inField("repeat.times", Errorf(CodeInvalid, "it repeats %d times", r.Times).WithAction("use 2 to 1000, the first time included"))
		}
		if err := statuses(r.Until, JobNormal, JobWarning, JobAbnormal); err != nil {
			return err
		}
		if err := wait("interval", r.Interval); err != nil {
			return inField("repeat.interval", err)
		}
	}
	if n := len(j.Deadlines); n > MaxJobDeadlines {
		return Errorf(CodeInvalid, "it has %d deadlines", n).WithAction("use at most %d", MaxJobDeadlines)
	}
	for _, d := range j.Deadlines {
		if err := d.validate(); err != nil {
			return err
		}
	}
	return nil
}

func (d *JobDeadline) validate() error {
	allowed := map[string][]JobVerb{"start": {"", JobVerbStart, JobVerbHold, JobVerbSkip, JobVerbStop}, "end": {"", JobVerbHold, JobVerbStop}}[d.Must]
	set := 0
	for _, b := range [...]bool{d.Time != "", d.Elapsed != 0, d.Running != 0} {
		if b {
			set++
		}
	}
	switch {
	case allowed == nil:
		return inField("must", Errorf(CodeInvalid, "a deadline has the unknown requirement %q", d.Must).WithAction("write start or end"))
	case set != 1 || d.Must == "start" && d.Running != 0:
		return Errorf(CodeInvalid, "a deadline needs one time").WithAction("give one of time, elapsed and, for an end, running")
	case !slices.Contains(allowed, d.Else):
		return inField("else", Errorf(CodeInvalid, "a job that must %s cannot have else: %q", d.Must, d.Else).WithAction("use one of %q, or nothing to have it reported", allowed[1:]))
	case d.Time != "":
		_, err := d.Time.On(time.Time{})
		return inField("time", err)
	}
	return wait("the deadline", d.Elapsed+d.Running)
}

// wait checks a time to wait, 0 for none.
func wait(what string, d Duration) error {
	if d < 0 || d > MaxJobWait {
		return Errorf(CodeInvalid, "%s %s is out of range", what, d.D()).WithAction("use 0s to %s", MaxJobWait.D())
	}
	return nil
}

func statuses(list []JobStatus, known ...JobStatus) error {
	for _, s := range list {
		if !slices.Contains(known, s) {
			return Errorf(CodeInvalid, "status %q is unknown here", s).WithAction("use one of %q", known)
		}
	}
	return nil
}

// condition checks what the job with the given id waits for.
func (c *jobCheck) condition(w *JobCondition, id JobID, siblings []Job, depth int) error {
	ofJob, set := w.Job != "" || w.Unit != "", 0
	for _, b := range [...]bool{w.All != nil, w.Any != nil, ofJob, w.Time != "", w.Elapsed != 0, w.Variable != ""} {
		if b {
			set++
		}
	}
	texts := 0
	for _, b := range [...]bool{w.Is != nil, w.Not != nil, w.Variable != "" && w.Values != ""} {
		if b {
			texts++
		}
	}
	c.conditions++
	switch {
	case c.conditions > MaxJobConditions:
		return Errorf(CodeInvalid, "the unit has more than %d conditions", MaxJobConditions).WithAction("put jobs into nets that wait as a whole")
	case depth > MaxJobDepth:
		return Errorf(CodeInvalid, "its conditions are nested too deep")
	case set != 1:
		return Errorf(CodeInvalid, "a condition specifies %d types", set).WithAction("give each one of all, any, job, unit, time, elapsed and variable")
	case w.All != nil && len(w.All) == 0, w.Any != nil && len(w.Any) == 0:
		return Errorf(CodeInvalid, "a group of conditions is empty")
	case !ofJob && w.Ended != nil, !ofJob && w.Variable == "" && w.Values != "", w.Unit == "" && w.Within != 0:
		return Errorf(CodeInvalid, "a condition has ended, values or within, but nothing that they apply to")
	case w.UnlessStopped && !ofJob && w.Variable == "":
		return Errorf(CodeInvalid, "unless_stopped needs job, unit or variable in the same condition")
	case w.Variable != "" && texts != 1, w.Variable == "" && texts != 0:
		return Errorf(CodeInvalid, "a condition has %d comparisons for a variable", texts).WithAction("give a variable and one of is, not and values")
	case w.Unit == "" && w.Job == id:
		return Errorf(CodeInvalid, "it waits for itself")
	case w.Unit == "" && w.Job != "" && !slices.ContainsFunc(siblings, func(j Job) bool { return j.ID == w.Job }):
		err := Errorf(CodeInvalid, "it waits for %q, which is not a job of its net", w.Job)
		if c.jobs[w.Job] != nil {
			return err.WithAction("put the condition on its parent net, or wait for the net of the other job")
		}
		return err.WithAction("the unit has no such job; compare the ids")
	case w.Variable != "" && !c.known(w.Variable, false):
		return unknownVariable(w.Variable)
	case c.secret(w.Variable):
		return misplaced(w.Variable)
	case w.Time != "":
		_, err := w.Time.On(time.Time{})
		return err
	}
	if err := w.Values.validate(); err != nil {
		return err
	}
	if err := statuses(w.Ended, JobNormal, JobWarning, JobAbnormal, JobAny); err != nil {
		return err
	}
	if err := wait("a condition's time", max(w.Elapsed, w.Within, -w.Elapsed, -w.Within)); err != nil {
		return err
	}
	for _, group := range [...][]JobCondition{w.All, w.Any} {
		for i := range group {
			if err := c.condition(&group[i], id, siblings, depth+1); err != nil {
				return err
			}
		}
	}
	return nil
}

func (c *jobCheck) variable(i int) error {
	v := &c.unit.Variables[i]
	switch {
	case !JobID(v.Name).Valid() || strings.ContainsAny(v.Name, ".-") || v.Name[0] <= '9':
		return Errorf(CodeInvalid, "the name is not valid").WithAction("use up to 64 letters, digits and _, a letter first")
	case slices.ContainsFunc(c.unit.Variables[:i], func(x JobVariable) bool { return x.Name == v.Name }):
		return Errorf(CodeInvalid, "the name is used twice")
	case v.Ask != "" && v.Job != "":
		return Errorf(CodeInvalid, "it has both ask and job").WithAction("leave out ask or job")
	case v.Type == JobTypeSecret && v.Choices != nil:
		return Errorf(CodeInvalid, "a secret cannot have choices")
	case v.PerNode && !c.runsOnEachNode(v.Job):
		return Errorf(CodeInvalid, "per_node requires a job that runs on all its nodes").WithAction("name such a job, or leave out per_node")
	case v.Ask == "" && v.Choices != nil, v.Job == "" && v.Pattern != "":
		return Errorf(CodeInvalid, "choices require ask, and pattern requires job")
	case v.Ask == "" && v.Job == "" && v.Value == nil:
		return Errorf(CodeInvalid, "it has no source").WithAction("give it a value, or ask or job")
	case !slices.Contains([]JobType{"", JobTypeText, JobTypeNumber, JobTypeDate, JobTypeSecret}, v.Type):
		return Errorf(CodeInvalid, "type %q is unknown", v.Type).WithAction("use text, number, date or secret")
	case v.Job == "" && v.Value != nil && !strings.Contains(*v.Value, "{{"): // otherwise its session fills it in
		return v.Accepts(*v.Value)
	case v.Job == "":
		return nil
	}
	if j := c.jobs[v.Job]; j == nil || j.Run == nil && j.File == nil && j.HTTP == nil {
		return Errorf(CodeInvalid, "job %q does not exist or has no output", v.Job)
	}
	if _, err := regexp.Compile(v.Pattern); err != nil || v.Pattern == "" {
		return Errorf(CodeInvalid, "pattern %q is not valid", v.Pattern).Wrap(err).WithAction("write a regular expression; its first group is the value")
	}
	return nil
}

// Accepts checks an answer to the variable's question.
func (v *JobVariable) Accepts(value string) error {
	var err error
	switch v.Type {
	case JobTypeNumber:
		_, err = strconv.Atoi(value)
	case JobTypeDate:
		_, err = time.Parse(time.DateOnly, value)
	default: // any text will do
	}
	switch {
	case err != nil:
		return Errorf(CodeInvalid, "%q is not a valid %s", value, v.Type).WithAction(`write numbers like "42" and dates like "2027-01-31"`)
	case strings.ContainsRune(value, 0):
		return Errorf(CodeInvalid, "%q contains a zero byte", value)
	case v.Choices != nil && !slices.Contains(v.Choices, value):
		return Errorf(CodeInvalid, "%q cannot be chosen", value).WithAction("use one of %q", v.Choices)
	}
	return nil
}

// jobFault is a mistake in one job of a unit. Package internal/text/errplace reads it.
type jobFault struct {
	job JobID
	err error
}

func (f jobFault) Error() string    { return fmt.Sprintf("job %q: %v", f.job, f.err) }
func (f jobFault) Unwrap() error    { return f.err }
func (f jobFault) FaultyJob() JobID { return f.job }

// fieldFault is a mistake in one field of a job or unit. It adds nothing to the error's text.
type fieldFault struct {
	error
	field string
}

func (f fieldFault) Unwrap() error       { return f.error }
func (f fieldFault) FaultyField() string { return f.field }

// inField gives an error the path of its field. It returns nil for nil.
func inField(field string, err error) error {
	if err == nil {
		return nil
	}
	return fieldFault{err, field}
}
