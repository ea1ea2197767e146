"""Connections to the cluster port of a node that a test has started."""

import socket
import ssl

PREFACE = b"PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n\x00\x00\x00\x04\x00\x00\x00\x00\x00"
SETTINGS, PING = 4, 6


def connect(node, tls=False, key_file=None):
    """An HTTP/2 connection, or None if the node refuses it. `key_file` holds a key and its certificate."""
    connection = socket.create_connection((node.host, node.cluster_port), timeout=30)
    try:
        if tls:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
            context.set_alpn_protocols(["h2"])
            if key_file:
                context.load_cert_chain(key_file)
            connection = context.wrap_socket(connection)
        connection.sendall(PREFACE)
        frame = read_frame(connection)
        if frame and frame[0] == SETTINGS:
            connection.sendall(b"\x00\x00\x00\x04\x01\x00\x00\x00\x00")
            return connection
    except (ssl.SSLError, ConnectionError):
        pass
    connection.close()
    return None


def is_served(node, tls=False, key_file=None):
    connection = connect(node, tls, key_file)
    if connection:
        connection.close()
    return connection is not None


def read_frame(connection):
    """(type, flags, payload), or None at the end of the connection."""
    def read(size):
        data = b""
        while len(data) < size and (piece := connection.recv(size - len(data))):
            data += piece
        return data

    head = read(9)
    return (head[3], head[4], read(int.from_bytes(head[:3], "big"))) if len(head) == 9 else None


def hold(connection):
    """Answers the node's keepalive pings, and returns when the node ends the connection."""
    with connection:
        try:
            while frame := read_frame(connection):
                if frame[:2] == (PING, 0):
                    connection.sendall(b"\x00\x00\x08\x06\x01\x00\x00\x00\x00" + frame[2])
        except ConnectionError:
            pass
