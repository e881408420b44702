package groupfact

import "github.com/futago/futago/internal/fact"

// KeepsRunning is the adoption of a group whose grant the log has lost.
var KeepsRunning = fact.Declare(fact.Kind{
	Code: "group-keeps-running", Params: "host",
	English:  "it keeps running on host {host}, which started it before the log lost a part of its history",
	Japanese: "ログの履歴の一部が失われる前に起動したホスト {host} で稼働を続けます",
})

// StopLost is the adoption of a stop that the log has lost.
var StopLost = fact.Declare(fact.Kind{
	Code: "group-stop-lost", Params: "host",
	English:  "host {host} reports that an operator stopped it in a lost part of the history (futago groups stop confirms that)",
	Japanese: "ホスト {host} の報告では、失われた履歴の中でオペレーターが停止しています（futago groups stop で確定できます）",
})

// DefinitionLost is the hold of a group that was created or changed in a lost part of the history.
var DefinitionLost = fact.Declare(fact.Kind{
	Code: "group-definition-lost", Params: "host group",
	English:        "group {group} is held, because host {host} runs it with a definition from a lost part of the history",
	Advice:         "repeat that futago groups set, then run futago groups release {group}, which restarts or stops each resource that differs",
	Japanese:       "ホスト {host} が失われた履歴の中の定義で実行しているため、グループ {group} を保留しています",
	JapaneseAdvice: "その futago groups set をやり直してから futago groups release {group} を実行してください。定義が異なるリソースは再起動または停止されます",
})

// MayStillRun is the need of a restored group while one of its hosts is silent.
var MayStillRun = fact.Declare(fact.Kind{
	Code: "group-may-still-run", Params: "host group",
	English:        "group {group} may still run on host {host}, which has not reported since a part of the history was lost",
	Advice:         "bring that host back; if it is powered off, run futago groups start {group}, then futago groups release {group} --confirm-off {host}",
	Japanese:       "履歴の一部が失われてから報告のないホスト {host} で、グループ {group} が稼働を続けている可能性があります",
	JapaneseAdvice: "そのホストを復帰させてください。電源が切れている場合は futago groups start {group} の後に futago groups release {group} --confirm-off {host} を実行してください",
})

// PeerLost is the finding for a node that was paired with another one, or another agent, in a lost part of the history.
var PeerLost = fact.Declare(fact.Kind{
	Code: "group-peer-lost", Params: "host peer pair group",
	English:        "node {host} had {peer} as its peer before a part of the history was lost, so {peer} may run groups of pair {pair}, and none starts or fails over",
	Advice:         "enrol {peer} and put it into the pair again; if it is powered off, run futago groups release {group} --confirm-off {peer}",
	Japanese:       "履歴の一部が失われる前、ノード {host} の相手は {peer} でした。{peer} がペア {pair} のグループを実行している可能性があるため、起動もフェイルオーバーも行いません",
	JapaneseAdvice: "{peer} を登録してペアに入れ直してください。電源が切れている場合は futago groups release {group} --confirm-off {peer} を実行してください",
})

// PairLost is the finding for a node that joined its pair in a lost part of the history.
var PairLost = fact.Declare(fact.Kind{
	Code: "group-pair-lost", Params: "host group",
	English:        "node {host} runs group {group} but is in no pair, so the group cannot fail over",
	Advice:         "repeat the futago pair set that a restore or takeover has undone",
	Japanese:       "ノード {host} はグループ {group} を実行していますが、どのペアにも属していないため、フェイルオーバーできません",
	JapaneseAdvice: "復元または強制引き継ぎで失われた futago pair set をやり直してください",
})
