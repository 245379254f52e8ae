//  The ownership of a message and its frames, before and after it is sent.

static void
messages (void)
{
    zsock_t *output = zsock_new_push (NULL);
    zsock_set_sndtimeo (output, 1);
    zmsg_t *message = zmsg_new ();
    zframe_t *frame = zframe_new ("body", 4);
    zmsg_append (message, &frame);
    printf ("frame taken %d\n", frame == NULL);
    zmsg_addmem (message, "a\0b", 3);
    zmsg_wrap (message, zframe_from ("address"));
    printf ("without a peer %d\n", zmsg_send (&message, output));
    printf ("kept %d frames\n", (int) zmsg_size (message));
    zsock_t *input = zsock_new_pull ("inproc://messages");
    zsock_connect (output, "inproc://%s", "messages");
    printf ("with a peer %d\n", zmsg_send (&message, output));
    printf ("message taken %d\n", message == NULL);
    printf ("NULL is sent %d\n", zmsg_send (&message, output));
    zmsg_t *received = zmsg_recv (input);
    frame = zmsg_unwrap (received);
    printf ("reused %d\n", zframe_send (&frame, output, ZFRAME_REUSE));
    printf ("%s, %s\n", zframe_strdup (frame), zstr_recv (input));
    zframe_destroy (&frame);
    printf ("last byte %c\n", zframe_data (zmsg_last (received)) [2]);
    zsock_send (output, "bm", "bytes", (size_t) 5, received);
    zmsg_destroy (&received);
    char *first, *second;
    printf ("%d parts\n", zstr_recvx (input, &first, &second, NULL));
    printf ("%s %s\n", first, second);
    zsock_destroy (&input);
    zsock_destroy (&output);
}
