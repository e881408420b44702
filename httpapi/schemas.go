package httpapi

import (
	"reflect"

	"github.com/danielgtaylor/huma/v2"

	"github.com/futago/futago/internal/futago"
	"github.com/futago/futago/internal/job/batch"
	"github.com/futago/futago/internal/node"
	"github.com/futago/futago/internal/node/relayid"
	"github.com/futago/futago/internal/resource"
)

// A duration declares its format in an extension, because JSON Schema's own format of that name is ISO 8601.
const (
	formatExtension = "x-futago-format"
	formatDuration  = "duration"
)

// aliases give the domain's types their schemas; the domain itself knows
// nothing of OpenAPI.
var aliases = map[reflect.Type]reflect.Type{
	reflect.TypeFor[futago.Kind]():      reflect.TypeFor[kindSchema](),
	reflect.TypeFor[futago.Severity]():  reflect.TypeFor[severitySchema](),
	reflect.TypeFor[futago.Transport](): reflect.TypeFor[transportSchema](),
	reflect.TypeFor[futago.Reason]():    reflect.TypeFor[reasonSchema](),
	reflect.TypeFor[futago.Key]():       reflect.TypeFor[keySchema](),
	reflect.TypeFor[futago.Duration]():  reflect.TypeFor[durationSchema](),
	reflect.TypeFor[futago.Date]():      reflect.TypeFor[dateSchema](),
	reflect.TypeFor[futago.Secret]():    reflect.TypeFor[secretSchema](),
	reflect.TypeFor[futago.Role]():      reflect.TypeFor[roleSchema](),
	reflect.TypeFor[futago.MemberID]():  reflect.TypeFor[memberSchema](),

	// A list of bytes would pass for base64.
	reflect.TypeFor[[]futago.Kind]():     reflect.TypeFor[[]kindSchema](),
	reflect.TypeFor[futago.Redundancy](): reflect.TypeFor[redundancySchema](),

	reflect.TypeFor[futago.Cause](): reflect.TypeFor[causeSchema](),
	reflect.TypeFor[futago.Part]():  reflect.TypeFor[partSchema](),

	reflect.TypeFor[resource.Secret](): reflect.TypeFor[secretSchema](),

	reflect.TypeFor[futago.DrillKind](): reflect.TypeFor[drillSchema](),

	reflect.TypeFor[futago.FacilityID](): reflect.TypeFor[facilitySchema](),
	reflect.TypeFor[futago.Platform]():   reflect.TypeFor[platformSchema](),
	reflect.TypeFor[node.Effect]():       reflect.TypeFor[effectSchema](),

	reflect.TypeFor[futago.TemplateValue](): reflect.TypeFor[templateValueSchema](),

	reflect.TypeFor[futago.Service](): reflect.TypeFor[serviceSchema](),
	reflect.TypeFor[futago.Loss]():    reflect.TypeFor[lossSchema](),

	reflect.TypeFor[futago.RunState](): reflect.TypeFor[runStateSchema](),
	reflect.TypeFor[futago.RunEnd]():   reflect.TypeFor[runEndSchema](),

	reflect.TypeFor[futago.JobID]():     reflect.TypeFor[jobSchema](),
	reflect.TypeFor[futago.JobState]():  reflect.TypeFor[jobStateSchema](),
	reflect.TypeFor[futago.JobStatus](): reflect.TypeFor[jobStatusSchema](),
	reflect.TypeFor[futago.JobReason](): reflect.TypeFor[jobReasonSchema](),
	reflect.TypeFor[futago.JobVerb]():   reflect.TypeFor[jobVerbSchema](),

	reflect.TypeFor[futago.GroupPhase](): reflect.TypeFor[groupPhaseSchema](),
	reflect.TypeFor[futago.GroupEvent](): reflect.TypeFor[groupEventSchema](),
	reflect.TypeFor[futago.GroupFinal](): reflect.TypeFor[groupFinalSchema](),
	reflect.TypeFor[futago.GroupVerb]():  reflect.TypeFor[groupVerbSchema](),

	reflect.TypeFor[futago.VirtualProtocol]():   reflect.TypeFor[virtualProtocolSchema](),
	reflect.TypeFor[futago.VirtualScheduler]():  reflect.TypeFor[virtualSchedulerSchema](),
	reflect.TypeFor[futago.VirtualForwarding](): reflect.TypeFor[virtualForwardingSchema](),
}

type (
	kindSchema      struct{}
	severitySchema  struct{}
	transportSchema struct{}
	reasonSchema    struct{}
	keySchema       struct{}
	durationSchema  struct{}
	dateSchema      struct{}
	secretSchema    struct{}
	roleSchema      struct{}
	memberSchema    struct{}

	redundancySchema struct{}
	causeSchema      struct{}
	partSchema       struct{}
	drillSchema      struct{}
	serviceSchema    struct{}
	lossSchema       struct{}
	runStateSchema   struct{}
	runEndSchema     struct{}
	jobSchema        struct{}
	jobStateSchema   struct{}
	jobStatusSchema  struct{}
	jobReasonSchema  struct{}
	jobVerbSchema    struct{}

	facilitySchema struct{}
	platformSchema struct{}
	effectSchema   struct{}

	templateValueSchema struct{}
)

// Schema implements [huma.SchemaProvider].
func (templateValueSchema) Schema(huma.Registry) *huma.Schema {
	return &huma.Schema{
		Description: "The value of a template's parameter.",
		OneOf:       []*huma.Schema{{Type: huma.TypeString}, {Type: huma.TypeNumber}, {Type: huma.TypeBoolean}},
	}
}

func text(description string, values ...any) *huma.Schema {
	return &huma.Schema{Type: huma.TypeString, Description: description, Enum: values}
}

// Schema implements [huma.SchemaProvider].
func (kindSchema) Schema(huma.Registry) *huma.Schema {
	return text("Kind of trap.", "syslog", "snmptrap", "customtrap", "internal")
}

// Schema implements [huma.SchemaProvider].
func (severitySchema) Schema(huma.Registry) *huma.Schema {
	return text("Severity of RFC 5424, the most severe first.", "emerg", "alert", "crit", "err", "warning", "notice", "info", "debug")
}

// Schema implements [huma.SchemaProvider].
func (transportSchema) Schema(huma.Registry) *huma.Schema {
	return text("Transport over which it arrived.", "udp", "tcp", "tls", "http", "https", "internal")
}

// Schema implements [huma.SchemaProvider].
func (reasonSchema) Schema(huma.Registry) *huma.Schema {
	return text("Deduplication result of the last copy.", "first", "paired", "repeat", "window", "internal", "replayed")
}

// Schema implements [huma.SchemaProvider].
func (keySchema) Schema(huma.Registry) *huma.Schema {
	s := text("Identity of the trap, 128 bits in hexadecimal.")
	s.Pattern = "^[0-9a-f]{32}$"
	return s
}

// Schema implements [huma.SchemaProvider].
func (durationSchema) Schema(huma.Registry) *huma.Schema {
	s := text("A duration: 500ms, 30s, 1h30m.")
	s.Examples = []any{"30s"}
	s.Pattern = `^-?([0-9]+(\.[0-9]*)?(ns|us|µs|ms|s|m|h|d|w))+$|^0$`
	s.PatternDescription = "a duration like 500ms, 30s or 10m"
	s.Extensions = map[string]any{formatExtension: formatDuration}
	return s
}

// Schema implements [huma.SchemaProvider].
func (dateSchema) Schema(huma.Registry) *huma.Schema {
	s := text("A day of a calendar.")
	s.Format, s.Examples = "date", []any{"2027-01-31"}
	return s
}

// Schema implements [huma.SchemaProvider].
func (secretSchema) Schema(huma.Registry) *huma.Schema {
	s := text("Shown as " + futago.Masked + "; if sent back masked, it stays unchanged.")
	s.Format = "password"
	return s
}

// Schema implements [huma.SchemaProvider].
func (roleSchema) Schema(huma.Registry) *huma.Schema {
	return text("admin, operator, viewer, or the names of custom roles, separated by commas.")
}

// Schema implements [huma.SchemaProvider].
func (memberSchema) Schema(huma.Registry) *huma.Schema {
	return text("Member of the cluster: managers a and b, third vote w.", "a", "b", "w")
}

// Schema implements [huma.SchemaProvider].
func (redundancySchema) Schema(huma.Registry) *huma.Schema {
	return text("What the cluster can still survive, the best first.", string(futago.RedundancyFull), string(futago.RedundancySurvivesOne),
		string(futago.RedundancyNoSpare), string(futago.RedundancyStoppedSafe))
}

// Schema implements [huma.SchemaProvider].
func (causeSchema) Schema(huma.Registry) *huma.Schema {
	return text("Cause of the leadership change.", string(futago.CausePlanned), string(futago.CauseHealth), string(futago.CauseDied), string(futago.CauseHung),
		string(futago.CauseSilent), string(futago.CauseStarted), string(futago.CauseStepped), string(futago.CauseRestarted))
}

// Schema implements [huma.SchemaProvider].
func (drillSchema) Schema(huma.Registry) *huma.Schema {
	return text("Fault to inject into the leader: a switchover, a killed manager process, or one that is frozen until its controller detects it.",
		string(futago.DrillPlanned), string(futago.DrillProcess), string(futago.DrillFreeze))
}

// Schema implements [huma.SchemaProvider].
func (platformSchema) Schema(huma.Registry) *huma.Schema {
	return text("Kind of system.", string(futago.PlatformLinux), string(futago.PlatformWindows), string(futago.PlatformNetwork), string(futago.PlatformOther))
}

// Schema implements [huma.SchemaProvider].
func (effectSchema) Schema(huma.Registry) *huma.Schema {
	return text("Effect of the change on it.", string(node.Added), string(node.Changed), string(node.Removed))
}

// Schema implements [huma.SchemaProvider].
func (partSchema) Schema(huma.Registry) *huma.Schema {
	return text("What fails.", string(futago.PartProcess), string(futago.PartHost), string(futago.PartDisk), string(futago.PartLink), string(futago.PartThirdVote))
}

// Schema implements [huma.SchemaProvider].
func (serviceSchema) Schema(huma.Registry) *huma.Schema {
	return text("Effect on the service: it continues, it pauses until a process has restarted, or it stops until a failed part is restored.",
		string(futago.ServiceGoesOn), string(futago.ServicePauses), string(futago.ServiceStops))
}

// Schema implements [huma.SchemaProvider].
func (lossSchema) Schema(huma.Registry) *huma.Schema {
	return text("Data that would be permanently lost.", string(futago.LossNothing), string(futago.LossAlone), string(futago.LossEverything))
}

// longestID is not part of the patterns. The framework compiles them for each use, and a counted
// repetition makes that take most of a manager's start.
const longestID = 64

// Schema implements [huma.SchemaProvider].
func (facilitySchema) Schema(huma.Registry) *huma.Schema {
	s := text("Id of a node or a scope.")
	s.Pattern, s.PatternDescription = "^[A-Za-z0-9][A-Za-z0-9._@-]*$", "letters, digits and . _ @ -, a letter or digit first, at most 64"
	s.MaxLength = new(longestID)
	return s
}

// Schema implements [huma.SchemaProvider].
func (runStateSchema) Schema(huma.Registry) *huma.Schema {
	return text("State of a run: waiting for its agent, allowed to start, or final. Of the final states, only ended certainly ran, and indeterminate may have.", runStates...)
}

// Schema implements [huma.SchemaProvider].
func (runEndSchema) Schema(huma.Registry) *huma.Schema {
	return text("How a run ended, as its agent knows it.",
		string(futago.RunExited), string(futago.RunSignalled), string(futago.RunNotStarted), string(futago.RunIndeterminate))
}

// Schema implements [huma.SchemaProvider].
func (jobSchema) Schema(huma.Registry) *huma.Schema {
	s := text("ID of a job or a job unit.")
	s.Pattern, s.PatternDescription = "^[A-Za-z0-9][A-Za-z0-9._-]*$", "letters, digits and . _ -, a letter or digit first, at most 64"
	s.MaxLength = new(longestID)
	return s
}

// Schema implements [huma.SchemaProvider].
func (jobStateSchema) Schema(huma.Registry) *huma.Schema {
	return text("State of a job, or of its run on a node: queued means that it waits for a slot in its queue or on the node.",
		string(futago.JobWaiting), string(futago.JobQueued), string(futago.JobRunning), string(futago.JobEnded))
}

// Schema implements [huma.SchemaProvider].
func (jobStatusSchema) Schema(huma.Registry) *huma.Schema {
	return text("End status; any is valid only in conditions.",
		string(futago.JobNormal), string(futago.JobWarning), string(futago.JobAbnormal), string(futago.JobAny))
}

// Schema implements [huma.SchemaProvider].
func (jobReasonSchema) Schema(huma.Registry) *huma.Schema {
	return text("Why a job ended: failed means that it could not be started, unmet that its conditions can never be met, set that an operator set its end.",
		string(futago.JobRan), string(futago.JobFailed), string(futago.JobSkipped), string(futago.JobUnmet), string(futago.JobStopped), string(futago.JobSet))
}

// Schema implements [huma.SchemaProvider].
func (jobVerbSchema) Schema(huma.Registry) *huma.Schema {
	return text("Operation on a job.", string(futago.JobVerbStart), string(futago.JobVerbHold), string(futago.JobVerbRelease), string(futago.JobVerbSkip),
		string(futago.JobVerbStop), string(futago.JobVerbEnd), string(futago.JobVerbApprove), string(futago.JobVerbDeny), string(batch.Resume))
}

var runStates = []any{
	string(futago.RunStateOrdered), string(futago.RunStateGranted), string(futago.RunStateEnded), string(futago.RunStateExpired),
	string(futago.RunStateRefused), string(futago.RunStateStopped), string(futago.RunStateIndeterminate),
}

// allowViaLeader lets each field via have the values that are no IDs.
func allowViaLeader(r huma.Registry) {
	for _, s := range r.Map() {
		if via := s.Properties["via"]; via != nil && via.Pattern == (facilitySchema{}).Schema(r).Pattern {
			via.Pattern += "|^" + string(relayid.Leader) + "$"
			if isMonitor := s.Properties["confirm"] != nil; isMonitor {
				via.Pattern += "|^" + string(relayid.Agent) + "$"
			}
			via.PrecomputeMessages()
		}
	}
}
