// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Package node lets interchangeable hosts join a StatefulSet of node processes through one address and with one token.
//
// Each pod of the StatefulSet runs a Member, which owns one slot. Package store keeps the pool's state in a Secret and in one Lease per
// slot. Any Member serves a join. It passes every other connection, still encrypted, to the Member of the slot that the host names in
// ALPN. That Member runs the node while the slot is claimed, and frees the slot when the host leaves, stays away or is revoked.
//
// Claiming and freeing a slot use fresh reads.
//
// The host's node name is visible in the ClientHello. The port between the Members (--pool-listen) accepts a claimed source address for
// logs and connection limits, so the chart's NetworkPolicy restricts it to the pool. The pool's Service includes pods that are not ready,
// because a new pod waits for its host (see rollout).
//
// # Claims
//
// A Member restores a claim that its Lease has lost, from memory or from the host's certificate, without disconnecting the host.
//
// A certificate names its claim. Ending the claim thus revokes all of its certificates, and a renewal needs no write. A Member checks the
// expiry after the handshake, so an expired certificate reaches the revocation check and the renewal, but opens no link. A certificate
// that is not valid yet is accepted.
//
// A repeated join gets the same slot, and consumes no further use of its token. If the first request is still in flight, the repetition
// may claim a second slot, which is freed like that of an absent host.
//
// A token's labels belong to the claim, and its certificates repeat them. They win over a key that is later added to the pool's labels.
// Changes with kubectl label last until the Node is deleted while the slot's pod is down.
//
// Only a slot's Member clears the slot, after it has stopped the node and deleted the Node and its pods. This is the one case in which a
// pod's API object is deleted while its containers may run, as when a cloud controller deletes a Node. If the Member stops meanwhile, the
// slot stays claimed and the certificate revoked until the next Member has cleared it.
//
// An autoscaler parks the slots that have no pod, and starts the pod of one that is claimed or reserved. Only a token or a certificate can
// thus cause a new pod.
//
// # Replacements
//
// A token with a store.Replacement gives one slot to one machine. If the slot is free, the token reserves it, and the join is an ordinary
// one. Otherwise the token names the slot's claim OLD, and any pod passes the join on to the slot's pod, which alone knows whether the
// host is connected. Each step is repeatable from what is stored. The machine repeats steps 2 to 5, and the slot's pod steps 6 to 8.
//
//	  Who      Step                                  The Secret            The slot's Lease
//	1 command  checks the slot, creates the token    token: replaces OLD   claim: OLD
//	2 pod      checks the slot
//	3 pod      gives the token to the machine's key  token: used
//	4 pod      checks again, and swaps the claims                          claim: NEW, predecessor: OLD
//	5 pod      sets the token's labels on the Node, and issues the certificate
//	6 pod      stops the node, and revokes OLD       freed: OLD, replaced
//	7 pod      deletes the Node's pods, and waits until their volumes are detached
//	8 pod      ends the handover, starts the node                          claim: NEW
//
// Step 3 decides between two machines, and step 4 is the replacement. Until then, the old machine can return, and keeps everything. A check
// that finds it connected deletes the token. After step 4, the old machine learns of its revocation, and removes its pods. No node runs
// between steps 6 and 8, so step 7 deletes no pod that has run on the new machine. The Node is never deleted. NEW inherits the labels of OLD,
// because a node removes the labels that it no longer sets.
//
// A restore can bring OLD back. The ID of NEW therefore proves which claim it has replaced (store.Succeeds), and a certificate of either
// machine makes the pod record the replacement again. A replaced claim in a Lease becomes a placeholder, and no pod is deleted for it.
//
// # Concurrency
//
// All types are safe for concurrent use.
package node
