"""Sends the requests that arrive as JSON on stdin with the package requests, and prints the responses as JSON."""

import base64
import json
import sys

import requests


def send(session: requests.Session, url: str, body: dict[str, str]) -> requests.Response:
    content = base64.b64decode(body['content'])
    kind = body['kind']
    if kind == 'text':
        return session.post(url, data=content.decode())
    if kind == 'json':
        return session.post(url, json=json.loads(content))
    if kind == 'form':
        return session.post(url, files={body['field']: (body.get('fileName'), content)})
    return session.post(url, data=content, headers={'content-type': body['type']} if 'type' in body else {})


def main() -> None:
    with requests.Session() as session:
        session.trust_env = False
        responses = [send(session, each['url'], each['body']) for each in json.load(sys.stdin)]
    json.dump([{'status': each.status_code, 'text': each.text} for each in responses], sys.stdout)


main()
