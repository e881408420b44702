package groupfact

import (
	"github.com/futago/futago/internal/fact"
)

// The nodes of pairs.
var (
	NeverReported = fact.Declare(fact.Kind{
		Code:     "node-never-reported",
		English:  "it has never reported; run futago groups enable there",
		Japanese: "一度も報告がありません。そのホストで futago groups enable を実行してください",
	})
	NodeAdmitted = fact.Declare(fact.Kind{
		Code: "node-admitted", Params: "pair agent",
		English:  "it runs groups of pair {pair} with the identity of agent {agent}",
		Japanese: "エージェント {agent} の ID でペア {pair} のグループを実行します",
	})
	NodeNotServed = fact.Declare(fact.Kind{
		Code: "node-not-served", Params: "host agent",
		English:        "agent {agent} does not serve node {host}",
		Advice:         "see futago agents, or run futago groups enable again",
		Japanese:       "エージェント {agent} はノード {host} を担当していません",
		JapaneseAdvice: "futago agents で確認するか、futago groups enable を再実行してください",
	})
	NodeTaken = fact.Declare(fact.Kind{
		Code: "node-taken", Params: "host agent other",
		English:        "agent {agent} reports as node {host}, whose groups belong to agent {other}",
		Advice:         "if the host was replaced, run futago agents remove {other}",
		Japanese:       "エージェント {agent} がノード {host} として報告していますが、そのグループはエージェント {other} が担当しています",
		JapaneseAdvice: "ホストを交換した場合は futago agents remove {other} を実行してください",
	})
	NodeCloned = fact.Declare(fact.Kind{
		Code: "node-cloned", Params: "host",
		English:        "a second machine reports as node {host}",
		Advice:         "run futago groups disable on the copy",
		Japanese:       "別のマシンがノード {host} として報告しています",
		JapaneseAdvice: "複製側で futago groups disable を実行してください",
	})
	NodeHoldsGroup = fact.Declare(fact.Kind{
		Code: "node-holds-group", Params: "host group",
		English:        "a new host reports as node {host}, but its predecessor may still run group {group}",
		Advice:         "wait for the failover, or stop the group once the old host is off",
		Japanese:       "新しいホストがノード {host} として報告していますが、以前のホストがグループ {group} を実行している可能性があります",
		JapaneseAdvice: "フェイルオーバーを待つか、以前のホストの電源を切ってからグループを停止してください",
	})
	AwaitsNode = fact.Declare(fact.Kind{
		Code: "awaits-node", Params: "host group",
		English:        "host {host} may still run it, and has not reported since its pair changed or the managers were recovered",
		Advice:         "if it is powered off, run futago groups release {group} --confirm-off {host}",
		Japanese:       "ホスト {host} が稼働を続けている可能性があり、ペアの変更またはマネージャーの復旧の後に報告がありません",
		JapaneseAdvice: "電源が切れている場合は futago groups release {group} --confirm-off {host} を実行してください",
	})
	NodeCheckFails = fact.Declare(fact.Kind{
		Code: "node-check-fails", Params: "host cause",
		English:  "the network check of host {host} fails: {cause}",
		Japanese: "ホスト {host} のネットワーク検査が失敗しています: {cause}",
	})
	NodeHealthy = fact.Declare(fact.Kind{
		Code: "node-healthy", Params: "host",
		English:  "host {host} reports, and its checks pass",
		Japanese: "ホスト {host} から報告があり、検査は正常です",
	})
	NodeUnpaired = fact.Declare(fact.Kind{
		Code:     "node-unpaired",
		English:  "the node is no longer in a pair",
		Japanese: "ノードはペアから外されました",
	})
	NodeMaintained = fact.Declare(fact.Kind{
		Code: "node-maintained", Params: "by until reason",
		English:  "it is in maintenance by {by} until {until} UTC[: {reason}]",
		Japanese: "{until} UTC までメンテナンス中です（設定者 {by}）[: {reason}]",
	})
	NodeMaintenanceEnded = fact.Declare(fact.Kind{
		Code: "node-maintenance-ended", Params: "by",
		English:  "{by} ended its maintenance",
		Japanese: "{by} がメンテナンスを終了しました",
	})
	LeaseEnded = fact.Declare(fact.Kind{
		Code: "lease-ended", Params: "host",
		English:  "{host} was silent until its lease ended",
		Japanese: "{host} から応答がないままリースが終了しました",
	})
)
