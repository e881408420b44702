package inputfact

import "github.com/futago/futago/internal/fact"

// AgentShared warns of a node that has the name and address of another node's host.
var AgentShared = fact.Declare(fact.Kind{
	Code: "agent-shared", Params: "node agent other served",
	English:        "agent {agent} serves node {other}, and now also matches node {node}, whose jobs would run on that host",
	Advice:         "if these are two hosts, enrol each agent with a token for its own nodes: futago token agent --facility {served}, and --facility {node}",
	Japanese:       "ノード {other} を担当するエージェント {agent} はノード {node} にも一致するため、そのジョブも同じホストで実行されます",
	JapaneseAdvice: "別々のホストであれば、futago token agent --facility {served} と --facility {node} で発行したトークンで各エージェントを登録してください",
})
