// Copyright The Tombolo Authors.
// SPDX-License-Identifier: Apache-2.0

// Command netprobe is the server and the client that the network tests run in pods. A client command prints its result, or
// prints an error and exits with status 1. ADDRESS is host:port, and is resolved as in any other application.
//
//	serve                             serve TCP on ports 8080 and 8081, and UDP on port 8080
//	name tcp|udp ADDRESS N            open N flows, and print the distinct names of the servers
//	source tcp|udp ADDRESS            print the name of the server, and the client's address as the server sees it
//	steady ADDRESS                    open 50 TCP connections a second until killed, and print the server's name or the error of each
//	sample ADDRESS                    like steady, but 10 a second without waiting for each other; each line begins with the Unix time in ms
//	slow ADDRESS                      start 5 requests of 1 s a second; print, in order, their start and wait in ms, and "ok" or the error
//	pulse ADDRESS                     like sample, but with a timeout of 3 s; print the start, the end, true or false, and the error
//	datagrams ADDRESS                 send 10 datagrams a second from one socket, and print the response or the error of each
//	hold ADDRESS                      use one TCP connection until it fails, and print a line for each echoed byte
//	kubelet ADDRESS                   print the status codes of a kubelet API's /pods, without and with the pod's token
//	connect ADDRESS                   open a TCP connection and send nothing
//	lookup tcp|udp NAME               resolve NAME over that transport, and print its addresses
//	upload|download ADDRESS N         transfer N bytes and compare checksums; the sender half-closes the connection
//	submit-slow|submit-busy ADDRESS N send N bytes to a server that reads 40 kB/s or is busy for 30 s, and exit once TCP has
//	                                  acknowledged them; the server prints what it received
//	stream-up|stream-down ADDRESS     transfer at a steady rate until stdin ends, and verify each byte; print when each chunk was sent
//	                                  and received, in Unix ms, and finally the checksum
//	reset ADDRESS                     check that a reset arrives as a reset, in both directions
//	pods NAMESPACE                    list pods with client-go and the pod's service account token
//	pause ADDRESS N                   like load, with N downloads that are not read, and one idle connection
//	load ADDRESS BULK STALLED IDLE    hold that many connections until SIGTERM, and then check each of them
//
// It must not depend on Tombolo.
package main
