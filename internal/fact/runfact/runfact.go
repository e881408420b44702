// Package runfact declares what triggers report, and how operators have changed their planned runs.
package runfact

import (
	"time"

	"github.com/futago/futago/internal/fact"
	"github.com/futago/futago/internal/futago"
)

// The reports of triggers, which become events.
var (
	// StartMissed and SessionRefused say that a start did not take place.
	StartMissed = fact.Declare(fact.Kind{
		Code: "start-missed", Params: "trigger cause",
		English:  "trigger {trigger}: {cause}",
		Japanese: "トリガー {trigger}: {cause}",
	})
	SessionRefused = fact.Declare(fact.Kind{
		Code: "session-refused", Params: "trigger cause",
		English:  "trigger {trigger} could not start a session: {cause}",
		Japanese: "トリガー {trigger} はセッションを開始できませんでした: {cause}",
	})
	TriggerReport = fact.Declare(fact.Kind{
		Code: "trigger-report", Params: "trigger cause",
		English:  "trigger {trigger}: {cause}",
		Japanese: "トリガー {trigger}: {cause}",
	})
)

// The changes of a planned run.
var (
	Changed = fact.Declare(fact.Kind{
		Code: "run-changed", Params: "changes by comment",
		English:  "{changes} by {by}[: {comment}]",
		Japanese: "{by} が{changes}[: {comment}]",
	})
	Cancelled = fact.Declare(fact.Kind{
		Code:     "run-cancelled",
		English:  "cancelled",
		Japanese: "中止",
	})
	Moved = fact.Declare(fact.Kind{
		Code: "run-moved", Params: "from to",
		English:  "moved from {from} to {to}",
		Japanese: "予定を {from} から {to} に変更",
	})
	Held = fact.Declare(fact.Kind{
		Code: "run-held", Params: "job",
		English:  "[{job} ]held",
		Japanese: "[ {job} を]保留",
	})
	Skipped = fact.Declare(fact.Kind{
		Code: "run-job-skipped", Params: "job",
		English:  "{job} skipped",
		Japanese: "ジョブ {job} をスキップ",
	})
)

// ChangeIn returns what was changed about a planned run, with the times of a move in a reader's
// zone and layout. A manager that sends no fact has only its sentence.
func ChangeIn(p futago.PlannedStart, reader *time.Location, layout string) *futago.Fact {
	if !fact.Known(p.ChangeFact) {
		return fact.Output(p.Change)
	}
	return fact.Edit(p.ChangeFact, func(f *futago.Fact) {
		if fact.Is(f, Moved) {
			*f = *Moved.New(p.Due.In(reader).Format(layout), p.MovedTo.In(reader).Format(layout))
		}
	})
}
