// Package operationfact has the reasons of operations' outcomes, and the refusals of their requests.
package operationfact

import "github.com/futago/futago/internal/fact"

// Idempotency keys.
var (
	KeyIsTaken = fact.Declare(fact.Kind{
		Code:           "key-is-taken",
		English:        "this Idempotency-Key belongs to another request, which has taken effect",
		Advice:         "use a new key for each change",
		Japanese:       "この Idempotency-Key は、すでに反映された別のリクエストのものです",
		JapaneseAdvice: "変更ごとに新しいキーを使ってください",
	})
	FirstWasInterrupted = fact.Declare(fact.Kind{
		Code:           "first-was-interrupted",
		English:        "the first request with this Idempotency-Key was interrupted, and may have taken effect",
		Advice:         "check that, and use a new key to try again",
		Japanese:       "この Idempotency-Key の最初のリクエストは中断されましたが、反映されている可能性があります",
		JapaneseAdvice: "結果を確認し、やり直す場合は新しいキーを使ってください",
	})
)

// Switchovers, drills and maintenance.
var (
	TransferUncertain = fact.Declare(fact.Kind{
		Code: "transfer-uncertain", Params: "member",
		English:        "manager {member} was told to take over, and has not confirmed that",
		Advice:         "see futago status",
		Japanese:       "マネージャー {member} に引き継ぎを指示しましたが、確認できていません",
		JapaneseAdvice: "futago status を確認してください",
	})
	NoTakeover = fact.Declare(fact.Kind{
		Code: "no-takeover", Params: "member",
		English:  "manager {member} has not taken over",
		Japanese: "マネージャー {member} は引き継ぎませんでした",
	})
	NoSwitchover = fact.Declare(fact.Kind{
		Code: "no-switchover", Params: "term",
		English:  "no switchover was ordered in term {term}",
		Japanese: "ターム {term} で指示されたスイッチオーバーはありません",
	})
	StillLeads = fact.Declare(fact.Kind{
		Code: "still-leads", Params: "member",
		English:  "manager {member} still leads",
		Japanese: "マネージャー {member} がまだリーダーです",
	})
)

// Failover groups.
var (
	GroupHalted = fact.Declare(fact.Kind{
		Code: "group-halted", Params: "group phase cause",
		English:  "group {group} is {phase}: {cause}",
		Japanese: "グループ {group} の状態は {phase} です: {cause}",
	})
	GroupElsewhere = fact.Declare(fact.Kind{
		Code: "group-elsewhere", Params: "group host wanted cause",
		English:  "group {group} runs on host {host} instead of {wanted}: {cause}",
		Japanese: "グループ {group} は {wanted} ではなくホスト {host} で稼働しています: {cause}",
	})
	GroupOrderReplaced = fact.Declare(fact.Kind{
		Code: "group-order-replaced", Params: "group",
		English:  "group {group} got another order before this one was carried out",
		Japanese: "この指示が完了する前に、グループ {group} は別の指示を受けました",
	})
	GroupStartedBadly = fact.Declare(fact.Kind{
		Code: "group-started-badly", Params: "group cause",
		English:  "group {group} has started, but {cause}",
		Japanese: "グループ {group} は起動しましたが、問題があります: {cause}",
	})
	MonitorsUnproven = fact.Declare(fact.Kind{
		Code: "monitors-unproven", Params: "monitors",
		English:  "these monitors have not passed yet: {monitors}",
		Japanese: "次のモニターはまだ成功していません: {monitors}",
	})
)

// Jobs and runs.
var (
	JobNeedsPerson = fact.Declare(fact.Kind{
		Code: "job-needs-person", Params: "session job node cause",
		English:  "job {job} of session {session} waits for an operator[ on node {node}][: {cause}]",
		Japanese: "セッション {session} のジョブ {job} は[ノード {node} で]オペレーターの対応を待っています[: {cause}]",
	})
	SessionEndedBadly = fact.Declare(fact.Kind{
		Code: "session-ended-badly", Params: "session status job cause",
		English:  "session {session} has ended as {status}[, because of job {job}][: {cause}]",
		Japanese: "セッション {session} は[ジョブ {job} が原因で] {status} で終了しました[: {cause}]",
	})
	StartLeftOut = fact.Declare(fact.Kind{
		Code: "later-start-left-out", Params: "trigger cause",
		English:  "the start {trigger} was cancelled or left out[: {cause}]",
		Japanese: "予約された開始 {trigger} は取り消されたか、実行されませんでした[: {cause}]",
	})
	RunExited = fact.Declare(fact.Kind{
		Code: "run-exited-badly", Params: "run code",
		English:  "run {run} has exited with code {code}",
		Japanese: "実行 {run} は終了コード {code} で終了しました",
	})
	RunEndedBadly = fact.Declare(fact.Kind{
		Code: "run-ended-badly", Params: "run end cause",
		English:  "run {run} has ended as {end}[: {cause}]",
		Japanese: "実行 {run} は {end} で終了しました[: {cause}]",
	})
)
