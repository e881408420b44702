package alertfact

import "github.com/futago/futago/internal/fact"

// What is known of an agent that is not connected.
var (
	AgentStopped = fact.Declare(fact.Kind{
		Code: "agent-stopped", Params: "since",
		English:  "the agent was stopped in order at {since}, by an operator or a shutdown",
		Japanese: "エージェントは {since} に、操作またはシャットダウンで正常に停止しました",
		Brief:    "the agent was stopped at {since}", JapaneseBrief: "エージェントは {since} に停止しました",
	})
	AgentClosed = fact.Declare(fact.Kind{
		Code: "agent-connection-closed", Params: "since",
		English:  "the agent has been silent since {since}; its connection was closed without notice of a stop",
		Japanese: "エージェントは {since} から応答していません。停止の通知がないまま接続が閉じられました",
	})
	AgentSilent = fact.Declare(fact.Kind{
		Code: "agent-silent", Params: "since",
		English:  "the agent has been silent since {since}; it gave no notice of a stop",
		Japanese: "エージェントは {since} から応答していません。停止の通知はありませんでした",
	})
	AgentUnseen = fact.Declare(fact.Kind{
		Code: "agent-unseen", Params: "since",
		English:  "no agent is connected[, and none has been since at least {since}]",
		See:      "futago agents",
		Japanese: "エージェントが[、少なくとも {since} から]接続していません",
	})
	HostShutDown = fact.Declare(fact.Kind{
		Code: "host-shut-down", Params: "since",
		English:  "the host was shut down in order at {since}, and its agent has not returned",
		Japanese: "ホストは {since} に正常にシャットダウンされ、エージェントは戻っていません",
		Brief:    "shut down at {since}", JapaneseBrief: "{since} にシャットダウン",
	})
	HostRebooting = fact.Declare(fact.Kind{
		Code: "host-not-back-from-reboot", Params: "since",
		English:  "the host began to reboot at {since}, and its agent has not returned",
		Japanese: "ホストは {since} に再起動を開始しましたが、エージェントは戻っていません",
		Brief:    "not back from the reboot at {since}", JapaneseBrief: "{since} の再起動から戻っていません",
	})
	// Departures are the kinds that say since when an agent has been gone.
	Departures = []*fact.Kind{AgentStopped, AgentClosed, AgentSilent, AgentUnseen, HostShutDown, HostRebooting}

	AgentBack = fact.Declare(fact.Kind{
		Code:     "agent-connected-again",
		English:  "the agent is connected again",
		Japanese: "エージェントが再接続しました",
	})
	HostAnswers = fact.Declare(fact.Kind{
		Code: "host-answers", Params: "monitor",
		English:  "the host still answers {monitor}",
		Japanese: "ホストは {monitor} には応答しています",
	})
	HostFailsToo = fact.Declare(fact.Kind{
		Code: "host-fails-too", Params: "monitor",
		English:  "{monitor} fails too",
		Japanese: "{monitor} も失敗しています",
	})
)
